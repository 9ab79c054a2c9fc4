import { charts } from "../../../../catalog";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import type { Authority } from "../../../../simulation/certificates";
import type { Sections } from "../../../support/featureExamples";
import { objectsOfRelease } from "../cilium/example";
import { type Program, type ProgramOptions, renderProgram } from "../program";

/** One node at home, with one application. */
export const baseSections = {
  cluster: { name: "main" },
  sites: {
    home: {
      lanCidr: "10.0.0.0/24",
      gateway: "10.0.0.1",
      nameservers: ["10.0.0.1"],
      proxmox: { endpoint: "https://10.0.0.2:8006/", node: "pve" },
    },
  },
  nodes: [
    {
      name: "home-0",
      site: "home",
      role: "controlplane",
      workloads: true,
      address: "10.0.0.10",
      vmId: 200,
      cores: 8,
      memoryMiB: 32_768,
      localPathGiB: 40,
    },
  ],
  certificates: { email: "me@example.org", environment: "production" },
  dns: { target: "203.0.113.7" },
  backup: { bucket: "backups", endpoint: "https://s3.example.net" },
  apps: [
    { name: "wiki", image: "ghcr.io/me/wiki:2.4.0", port: 8080, hostname: "wiki.example.org" },
  ],
} as const satisfies Sections;

export interface GatewayStack extends Program {
  /** Those of the program and of Cilium's real chart, and the Secrets that cert-manager would create. */
  readonly objects: readonly JsonObject[];
}

const certificatesOf = (gateway: JsonObject, authority: Authority): Promise<JsonObject>[] =>
  objectsAt(gateway, "spec", "listeners").flatMap((listener) =>
    objectsAt(listener, "tls", "certificateRefs").map(async (reference) => {
      const names = [textAt(listener, "hostname")];
      const signed = await authority.sign({ subject: "CN=gateway", names });
      return {
        apiVersion: "v1",
        kind: "Secret",
        type: "kubernetes.io/tls",
        metadata: {
          name: textAt(reference, "name"),
          namespace: textAt(gateway, "metadata", "namespace"),
        },
        data: { "tls.crt": btoa(signed.certificatePem), "tls.key": btoa(signed.privateKeyPem) },
      };
    }),
  );

export async function renderGatewayStack(
  sections: Sections,
  authority: Authority,
  options?: ProgramOptions,
): Promise<GatewayStack> {
  const program = await renderProgram(sections, options);
  const [release = {}] = program.releasesOf(charts.cilium.release);
  const own = program.objectsOf("cluster", "dns", "vault", "inference", "features", "apps");
  const certificates = own.flatMap((one) => certificatesOf(one, authority));
  const ofChart = await objectsOfRelease(release, program.settings);
  return { ...program, objects: [...ofChart, ...own, ...(await Promise.all(certificates))] };
}
