import { issuerKeys } from "../../read/issuers";
import { eachObject, type KubernetesObject } from "../../read/kubernetesObjects";
import { nameList } from "../../engine/nameList";
import { programRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, valueAt } from "../../../base/values";

/** Names of the issuers of an object. */
function issuersOf({ kind, group, object }: KubernetesObject): readonly string[] {
  const names =
    kind === "Certificate" && group === "cert-manager.io"
      ? [valueAt(object, "spec", "issuerRef", "name")]
      : issuerKeys.map((key) => valueAt(object, "metadata", "annotations", key));
  return names.filter((name) => typeof name === "string");
}

/** Browsers reject the certificates of a staging environment that was left behind. */
export const certificatesComeFromOneAuthority = programRule(
  {
    name: "certificates-come-from-one-authority",
    description: "All published names have certificates of one ACME authority.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps:
      "set `environment` or `acme` of `hybrid:certificates`, and use its issuer everywhere.",
    thresholds: {
      directories: nameList(
        "ACME directories that issuers may use. `certificates.acme` replaces them by its own.",
        "https://acme-v02.api.letsencrypt.org/directory",
        "https://acme-staging-v02.api.letsencrypt.org/directory",
      ),
    },
  },
  ({ inputs }, { directories }, report) => {
    const directoryOf = new Map<string, unknown>();
    const readIssuers = inputs.map((resource) => () => {
      eachObject(resource, (manifest) => {
        const { kind, group, object } = manifest;
        if (group !== "cert-manager.io" || !/^(?:Cluster)?Issuer$/.test(kind)) return;
        if (valueAt(object, "spec", "acme") === undefined) return;
        const server = valueAt(object, "spec", "acme", "server");
        directoryOf.set(manifest.name, server);
        if (directories.includes(String(server))) return;
        const expected = directories.join(" or ");
        const { subject } = manifest;
        report({ subject, actual: `uses ${formatJson(server)}`, expected, urn: resource.urn });
      });
    });
    let first: { readonly user: KubernetesObject; readonly server: unknown } | undefined;
    const readUses = inputs.map((resource) => () => {
      eachObject(resource, (user) => {
        for (const issuer of issuersOf(user).filter((name) => directoryOf.has(name))) {
          const server = directoryOf.get(issuer);
          first ??= { user, server };
          if (server === first.server) continue;
          const { subject } = user;
          const expected = `${formatJson(first.server)}, as ${first.user.subject}`;
          report({ subject, actual: `uses ${formatJson(server)}`, expected, urn: resource.urn });
        }
      });
    });
    collectUnknowns([...readIssuers, ...readUses]);
  },
);
