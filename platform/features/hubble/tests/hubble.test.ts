import { parse } from "yaml";
import { features } from "../..";
import { charts } from "../../../../catalog";
import { renderedFiles } from "../../../../cli/deploy/render/renderedFiles";
import { objectsOf } from "../../../../config/model/plans/planObjects";
import { type JsonObject, textAt, valueAt } from "../../../../base/json";
import { validate } from "../../../settings/validate";
import { CiliumPolicies } from "../../../../tests/support/ciliumPolicies";
import { exampleInput } from "../../../../tests/support/examples";
import type { Sections } from "../../../../tests/support/featureExamples";
import { proxyPodsOf } from "../../login/requests";
import { jobsIn } from "../../monitoring/tests/stack";
import { labelsOf, pageName, ports, relayName } from "../workloads";

const login = {
  provider: { issuer: "https://sso.example.net/realms/main", restrictedClients: ["harbor"] },
};
const hostname = "hubble.example.org";
const checked = (sections: Sections) =>
  validate({ ...exampleInput("hybrid"), ...sections }, features);

function stack(sections: Sections) {
  const { settings, problems } = checked(sections);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  const plans = (settings.features ?? []).map(({ plan }) => plan);
  const objects = plans.flatMap(objectsOf) as unknown as readonly JsonObject[];
  const of = (kind: string): readonly JsonObject[] => objects.filter((one) => one["kind"] === kind);
  const policies = of("CiliumNetworkPolicy").filter((one) =>
    textAt(one, "metadata", "name").startsWith("hubble-"),
  );
  return { settings, plans, of, network: new CiliumPolicies(policies) };
}

const page = { namespace: "kube-system", labels: labelsOf(pageName) };
const relay = { namespace: "kube-system", labels: labelsOf(relayName) };
const proxy = proxyPodsOf("hubble");

it("refuses a host name without a login", () => {
  expect(checked({ hubble: { hostname } }).problems).toEqual([
    expect.objectContaining({
      path: "hubble.hostname",
      message: expect.stringContaining("needs hybrid:login") as string,
    }),
  ]);
});

it("routes its host name only to the proxy, which admits only administrators", () => {
  const { plans, network } = stack({ hubble: { hostname }, login });
  expect(plans.flatMap(({ routes = [] }) => routes)).toEqual([
    expect.objectContaining({ hostname, namespace: proxy.namespace }),
  ]);
  expect(plans.flatMap(({ asks }) => asks?.login ?? [])).toEqual([
    expect.objectContaining({ groups: [expect.stringContaining("admin")] }),
  ]);
  const clients = [proxy, proxyPodsOf("other"), { ...proxy, namespace: "app" }, page];
  expect(clients.map((one) => network.connects(one, page, ports.page))).toEqual([
    true,
    false,
    false,
    false,
  ]);
  expect(clients.map((one) => network.connects(one, relay, ports.relay))).toEqual([
    false,
    false,
    false,
    true,
  ]);
  expect(network.connects(proxy, page, ports.backend)).toBe(false);
});

it("runs the relay of Cilium's minor version", () => {
  const minor = charts.cilium.version.replace(/\d+$/, "");
  expect(JSON.stringify(stack({ hubble: {} }).of("Deployment"))).toContain(`relay:v${minor}`);
});

it("lets no pod reach the page without a host name", () => {
  expect(stack({ hubble: {}, login }).network.connects(proxy, page, ports.page)).toBe(false);
});

it("gives agents and relay the Secrets of cert-manager, from one authority", () => {
  const { settings, of } = stack({ hubble: {} });
  const values = parse(
    renderedFiles(settings).find(({ name }) => name === "platform/cilium.yaml")?.text ?? "",
  ) as JsonObject;
  expect([
    valueAt(values, "hubble", "enabled"),
    valueAt(values, "hubble", "tls", "auto", "enabled"),
  ]).toEqual([true, false]);
  const mounted = /"secretName":"(.*?)"/.exec(JSON.stringify(of("Deployment")))?.[1];
  const issuers = [textAt(values, "hubble", "tls", "server", "existingSecret"), mounted].map(
    (secret) =>
      textAt(
        of("Certificate").find((one) => textAt(one, "spec", "secretName") === secret),
        "spec",
        "issuerRef",
        "name",
      ),
  );
  expect(issuers).toEqual(["hubble-authority", "hubble-authority"]);
});

it("is probed by the monitoring, like the host name of Harbor", () => {
  const harbor = { hostname: "registry.example.org" };
  const { settings } = stack({ hubble: { hostname }, login, harbor, monitoring: {} });
  const job = jobsIn(settings).find((one) => one["job_name"] === "hostname");
  expect(job?.["static_configs"]).toEqual([{ targets: [hostname, harbor.hostname] }]);
});
