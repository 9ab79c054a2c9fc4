import { covers } from "../../../config/model/network/gatewayListeners";
import { issuerKeys, requestedIssuer } from "../../read/issuers";
import { eachObject, type KubernetesObject } from "../../read/kubernetesObjects";
import { listAt } from "../../../base/lists";
import { type Program, programRule, type Report } from "../../engine/rule";
import { checkEach, collectUnknowns } from "../../engine/unknown";
import { tlsAtProxyKey } from "../../../config/model/network/gatewayListeners";
import { elementReaders, formatJson, textOrEmpty, toStrings, valueAt } from "../../../base/values";

const hasIssuer = (object: unknown): boolean =>
  issuerKeys.some((key) => valueAt(object, "metadata", "annotations", key) !== undefined);

function requireIssuer({ object, subject }: KubernetesObject, report: Report): void {
  if (hasIssuer(object)) return;
  report({ subject, actual: "has no issuer", expected: "cert-manager.io/cluster-issuer" });
}

/** Without a ClusterIssuer in the program, something else manages the issuers. */
function checkIssuersExist(inputs: Program["inputs"], report: Report): void {
  const issuers: KubernetesObject[] = [];
  checkEach(inputs, (resource) => {
    eachObject(resource, (object) => {
      if (object.group === "cert-manager.io" && object.kind.endsWith("Issuer"))
        issuers.push(object);
    });
  });
  const ofCluster = issuers.filter(({ kind }) => kind === "ClusterIssuer");
  if (ofCluster.length === 0) return;
  checkEach(inputs, (resource) => {
    eachObject(resource, (user) => {
      const wanted = requestedIssuer(user);
      if (wanted === undefined) return;
      // The namespace comes last, because it can be unknown.
      const isWanted = (issuer: KubernetesObject): boolean =>
        issuer.kind === wanted.kind &&
        issuer.name === wanted.name &&
        (issuer.kind === "ClusterIssuer" || issuer.namespace === user.namespace);
      if (issuers.some(isWanted)) return;
      report({
        subject: user.subject,
        actual: `names the ${wanted.kind} ${formatJson(wanted.name)}, which the program does not create`,
        expected: ofCluster
          .map(({ name }) => `ClusterIssuer ${name}`)
          .toSorted()
          .join(" or "),
        fix: "name one of these issuers, or create yours in the program.",
        offersExemption: true,
        urn: resource.urn,
      });
    });
  });
}

function checkIngress(ingress: KubernetesObject, report: Report): void {
  const { object } = ingress;
  const hosts = elementReaders(valueAt(object, "spec", "tls")).flatMap((read) =>
    elementReaders(valueAt(read(), "hosts")).map((host) => String(host())),
  );
  const open = elementReaders(valueAt(object, "spec", "rules"))
    .map((read) => valueAt(read(), "host"))
    .filter((host) => !hosts.includes(String(host)));
  if (hosts.length === 0 || open.length > 0) {
    const actual = `has no TLS for ${open.length === 0 ? "any name" : open.map(formatJson).join(", ")}`;
    report({ subject: ingress.subject, actual, expected: "spec.tls with every host" });
  }
  requireIssuer(ingress, report);
}

interface Listener {
  readonly name: string;
  readonly hostname: string;
  readonly port: unknown;
  readonly hasTls: boolean;
}

interface Gateway {
  readonly name: string;
  readonly namespace: string;
  readonly listeners: readonly Listener[];
}

const listenersOf = (object: unknown): readonly Listener[] =>
  elementReaders(valueAt(object, "spec", "listeners")).map((read) => {
    const listener = read();
    return {
      name: textOrEmpty(valueAt(listener, "name")),
      hostname: textOrEmpty(valueAt(listener, "hostname")),
      port: valueAt(listener, "port"),
      hasTls: valueAt(listener, "protocol") !== "HTTP",
    };
  });

function checkGateway(gateway: KubernetesObject, report: Report): void {
  const { object } = gateway;
  const serving: unknown[] = [];
  checkEach(elementReaders(valueAt(object, "spec", "listeners")), (read) => {
    const listener = read();
    const protocol = valueAt(listener, "protocol");
    if (protocol !== "HTTPS") return;
    serving.push(listener);
    const count = elementReaders(valueAt(listener, "tls", "certificateRefs")).length;
    const mode = valueAt(listener, "tls", "mode") ?? "Terminate";
    if (mode !== "Terminate" || count === 1) return;
    const name = String(valueAt(listener, "name"));
    const actual = `listener '${name}' has ${count} certificates`;
    report({ subject: gateway.subject, actual, expected: "exactly one" });
  });
  if (serving.length > 0) requireIssuer(gateway, report);
}

/** Whether a listener serves a host name. One without a host name serves all. */
const serves = ({ hostname }: Listener, host: string): boolean =>
  hostname === "" || covers(hostname, host);

/** Whether a route only redirects to HTTPS. */
const isRedirect = (object: unknown): boolean => {
  const rules = listAt(object, "spec", "rules");
  const redirects = (rule: unknown): boolean =>
    elementReaders(valueAt(rule, "filters")).some(
      (read) => valueAt(read(), "requestRedirect", "scheme") === "https",
    );
  return rules.length > 0 && rules.every(redirects);
};

/** The listeners that each of a route's parentRefs selects. A Gateway outside of the program is not checked. */
const parentsOf = (route: KubernetesObject, gateways: readonly Gateway[]) =>
  elementReaders(valueAt(route.object, "spec", "parentRefs")).flatMap((read) => {
    const parent = read();
    const name = valueAt(parent, "name");
    const namespace = valueAt(parent, "namespace") ?? route.namespace;
    const gateway = gateways.find(
      (candidate) => candidate.name === name && candidate.namespace === namespace,
    );
    if (gateway === undefined || isRedirect(route.object)) return [];
    const section = valueAt(parent, "sectionName");
    const port = valueAt(parent, "port");
    const attached = gateway.listeners.filter(
      (listener) =>
        (section === undefined || listener.name === section) &&
        (port === undefined || listener.port === port),
    );
    return [{ gateway, section, attached }];
  });

function checkRoute(route: KubernetesObject, gateways: readonly Gateway[], report: Report): void {
  const { subject, object } = route;
  const hosts = toStrings(valueAt(object, "spec", "hostnames"));
  const parents = parentsOf(route, gateways);
  const allAttached = parents.flatMap(({ attached }) => attached);
  const unattached = hosts.filter(
    (host) => !allAttached.some((listener) => serves(listener, host)),
  );
  for (const { gateway, section, attached } of parents) {
    const withTls = gateway.listeners.filter(({ hasTls }) => hasTls);
    const unserved = hosts.filter((host) => !withTls.some((listener) => serves(listener, host)));
    const [listener] = withTls.filter((candidate) => hosts.some((host) => serves(candidate, host)));
    const expected = "a listener with TLS";
    const fix =
      listener === undefined
        ? undefined
        : `set sectionName ${formatJson(listener.name)} in spec.parentRefs.`;
    if (unserved.length > 0) {
      const actual = `no TLS listener of Gateway '${gateway.name}' serves ${unserved.join(", ")}`;
      const add = "add the host name to `hostnames` of `hybrid:gateway`.";
      report({ subject, actual, expected, fix: add });
    } else if (attached.length === 0) {
      const actual = `Gateway '${gateway.name}' has no listener ${formatJson(section)}`;
      report({ subject, actual, expected, fix });
    } else if (attached.some(({ hasTls }) => !hasTls)) {
      const plain = attached.find(({ hasTls }) => !hasTls)?.name ?? "";
      const actual = `listener '${plain}' serves it without TLS`;
      report({ subject, actual, expected, fix });
    } else if (unattached.length > 0) {
      const actual = `listener ${formatJson(section)} does not serve ${unattached.join(", ")}`;
      const missing = withTls.find((candidate) =>
        unattached.some((host) => serves(candidate, host)),
      );
      const add = `add an entry with sectionName ${formatJson(missing?.name)} to spec.parentRefs.`;
      report({
        subject,
        actual,
        expected: "the listener of its host name",
        fix: hosts.length > 1 ? add : fix,
      });
    }
  }
}

/** Without TLS, passwords and keys cross the internet in clear. */
export const publishedNamesHaveCertificates = programRule(
  {
    name: "published-names-have-certificates",
    description:
      "Routes and Ingresses are served only with TLS, and an existing issuer provides their certificates.",
    severity: "high",
    remediationSteps:
      "give the listener or Ingress a certificate and the annotation `cert-manager.io/cluster-issuer`. Without an ingress controller, replace the Ingress with `publicRoute`.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    const gateways: Gateway[] = [];
    const routes: (() => void)[] = [];
    const checks = inputs.map((resource) => () => {
      const reportHere: Report = (finding) => {
        report({ ...finding, urn: resource.urn });
      };
      eachObject(resource, (object) => {
        const { kind, group } = object;
        if (kind === "Ingress" && group.endsWith("networking.k8s.io")) {
          checkIngress(object, reportHere);
        }
        if (group !== "gateway.networking.k8s.io") return;
        if (kind === "HTTPRoute" || kind === "GRPCRoute") {
          routes.push(() => {
            checkRoute(object, gateways, reportHere);
          });
        }
        if (kind !== "Gateway") return;
        const { name, namespace } = object;
        collectUnknowns([
          () => {
            if (valueAt(object.object, "metadata", "annotations", tlsAtProxyKey) === "true") return;
            gateways.push({ name, namespace, listeners: listenersOf(object.object) });
          },
          () => {
            checkGateway(object, reportHere);
          },
        ]);
      });
    });
    collectUnknowns([
      () => {
        collectUnknowns(checks);
      },
      () => {
        collectUnknowns(routes);
      },
      () => {
        checkIssuersExist(inputs, report);
      },
    ]);
  },
);
