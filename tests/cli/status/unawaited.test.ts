import { hybridStack } from "../../../api";
import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { readers } from "../../../cli/health/status/operatorKinds";
import {
  exitCodeOfReport,
  hasFailedDeployment,
  outcomeOf,
  type Report,
  subjectsOf,
} from "../../../cli/health/status/report";
import { statusScreen } from "../../../cli/health/status/screen";
import { listPaths } from "../../../cli/health/status/snapshot";
import {
  annotationOf,
  claimNamesOf,
  labelOf,
  namespaceOf,
} from "../../../cli/stack/cluster/objects";
import { ownerLabel } from "../../../platform/backups/model/buckets";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../base/json";
import type { Settings } from "../../../config/sections/settings";
import { parseStackFile } from "../../../platform/stackFile/stackText";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { entries, nodes, safe, sharedStorage } from "../../support/readyMade";
import { renderStack } from "../../support/renderStack";
import { settings, settingsInput } from "../../support/settings";
import { ago, conditions, StatusCluster } from "../../support/statusCluster";
import { stackFile, stacks } from "../../tools/scripts/stacks";
import { faults, idOf, kindOf, pathOf, put, resourceOf } from "./unawaitedFaults";

/* Each resource that a deployment does not wait for has a fault in `unawaitedFaults.ts`, or a reason here. */

const noStatus = "its operator writes no status";
/** By resource: why `hybrid status` does not read it. */
const unread: Readonly<Record<string, string>> = {
  "passwords.generators.external-secrets.io": `${noStatus}; its PushSecret fails`,
  "secretproviderclasses.secrets-store.csi.x-k8s.io": `${noStatus}; the pod does not start`,
  "referencegrants.gateway.networking.k8s.io": `${noStatus}; the route is refused`,
  "ciliumgatewayclassconfigs.cilium.io": "Cilium accepts each one",
  "objectstores.barmancloud.cnpg.io": "it has no conditions; the Cluster reports a failed archive",
  "prometheusrules.monitoring.coreos.com": `${noStatus}; the alert MonitorRejected reports it`,
  "deploymentruntimeconfigs.pkg.crossplane.io": `${noStatus}; its package is not healthy`,
  "compositions.apiextensions.crossplane.io": `${noStatus}; the tenant's object fails`,
  "clusterproviderconfigs.keycloak.m.crossplane.io": `${noStatus}; the tenant's object fails`,
};

/** The kinds that no example has, and the settings that end a wait. */
const withOptions = stackFile(
  settingsInput({
    nodes,
    sharedStorage,
    vault: { csi: true, flavor: "vault", unseal: { by: "shamir" } },
    remoteAccess: { endpoint: "vpn.example.org", proxmox: ["10.2.0.2"] },
    monitoring: { alertsOnly: true, alerts: { ntfy: true } },
    gitops: { url: "https://git.example.org/me/cluster.git" },
    tenants: [{ name: "bob", memoryGiB: 1, git: { url: "https://git.example.org/bob/apps.git" } }],
    backup: { bucket: "backups", endpoint: "https://s3.example.org" },
    serverless: {},
    apps: [
      {
        name: "hook",
        image: "example.org/hook:1",
        site: "home",
        port: 80,
        hostname: "hook.example.org",
        scaleToZero: true,
        subscribe: [
          { type: "order", path: "/events" },
          { schedule: "0 3 * * *", path: "/tick" },
        ],
      },
      {
        name: "files",
        image: "example.org/files:1",
        site: "home",
        secretFiles: { "/run/token": { vault: "token" } },
      },
      {
        name: "keys",
        image: "example.org/keys:1",
        site: "home",
        secrets: { KEY: { vault: "key" } },
      },
      { name: "off", image: "example.org/off:1", site: "home", stopped: true },
      {
        name: "db",
        image: "mariadb:11.8",
        site: "home",
        user: 999,
        volumes: { "/var/lib/mysql": 1 },
      },
      ...entries
        .filter(([use]) => ["registry", "bazarr", "nut"].includes(use))
        .map(([use, entry]) => safe(use, entry, false)),
    ],
  }),
);

/** By resource: why nothing is left to read once it exists. */
const passive: Readonly<Record<string, string>> = {
  configmaps: "it has no status",
  persistentvolumes: "it stays unused until a claim binds it; the pod reports a failed mount",
};

/** Only backups mount it, so it has its own test. */
const stagingClaim = "backup-staging";

/** A Service of the type `ExternalName` is only a DNS record, without pods or a status. */
const isExempt = (object: JsonObject): boolean =>
  textAt(object, "spec", "type") === "ExternalName" || idOf(object) === `seaweedfs/${stagingClaim}`;

const isCustom = (object: JsonObject): boolean =>
  !/^(\w+\/|(?!gateway)[\w.]+\.k8s\.io\/)?v\d/.test(textAt(object, "apiVersion"));

const isUnawaited = (object: JsonObject): boolean =>
  annotationOf(object, "pulumi.com/skipAwait") === "true" ||
  (isCustom(object) && annotationOf(object, "pulumi.com/waitFor") === "");

interface Stack {
  readonly settings: Settings;
  readonly objects: readonly JsonObject[];
}

async function stackOf(text: string): Promise<Stack> {
  const objects = (await renderStack(text, hybridStack)).flatMap(({ inputs }): JsonObject[] => {
    if (inputs["skipAwait"] !== true) return kindOf(inputs) === "" ? [] : [inputs];
    const [name, namespace] = [textAt(inputs, "name"), textAt(inputs, "namespace")];
    const annotations = { "pulumi.com/skipAwait": "true" };
    return [{ apiVersion: "helm/v3", kind: "Release", metadata: { name, namespace, annotations } }];
  });
  const result = validate(parseStackFile(text, features).sections, features);
  if (result.settings === undefined) throw new Error(JSON.stringify(result.problems));
  return { settings: result.settings, objects };
}

const reportOf = async (api: StatusCluster, own: Settings): Promise<Report> =>
  (await statusThrough(api, { stack: "main", settings: own })).report;

/** Breaks objects of one kind, each with its own message. @returns those that no failure names or quotes */
async function unreported(stack: Stack, broken: readonly JsonObject[]): Promise<readonly string[]> {
  const api = new StatusCluster(stack.settings);
  const around = ["Namespace", "Service", "GatewayClass", "Gateway", "HTTPRoute"];
  for (const one of stack.objects) if (around.includes(kindOf(one))) put(api, one);
  // Charts and operators create some of the Services behind the routes.
  for (const route of stack.objects.filter((one) => kindOf(one) === "HTTPRoute"))
    for (const to of objectsAt(route, "spec", "rules").flatMap((one) =>
      objectsAt(one, "backendRefs"),
    ))
      api.set("services", `${textAt(to, "namespace") || namespaceOf(route)}/${textAt(to, "name")}`);
  const messageOf = (one: JsonObject): string => `fault ${broken.indexOf(one)}.`;
  for (const object of broken)
    faults[resourceOf(object)]?.({ ...stack, api, object, message: messageOf(object) });
  const details = subjectsOf(await reportOf(api, stack.settings))
    .filter(({ state }) => outcomeOf(state) === "failure")
    .flatMap(({ name, problems }) => [`${name}.`, ...problems.map(({ detail }) => detail)])
    .join();
  const rest = broken.filter(
    (one) =>
      ![messageOf(one), `${kindOf(one)} ${idOf(one)}.`].some((text) => details.includes(text)),
  );
  // A row shows one of several problems with the same cause.
  return [0, broken.length].includes(rest.length) ? rest.map(idOf) : unreported(stack, rest);
}

describe("the resources of the program", () => {
  const rendered: Stack[] = [];
  beforeAll(async () => {
    jest.spyOn(console, "warn").mockImplementation(() => undefined);
    const names = ["share", "complete/home", "complete/hybrid", "features"];
    for (const text of [withOptions, ...names.map((name) => stacks[name] ?? "")])
      rendered.push(await stackOf(text));
  });

  it("have a reader or a reason for each custom kind", () => {
    const custom = rendered.flatMap(({ objects }) => objects.filter(isCustom));
    const ofReaders = Object.entries(readers).flatMap(([version, kinds]) =>
      Object.keys(kinds).map((one) => `/apis/${version}/${one}`),
    );
    const read = Object.values(listPaths)
      .map((path) => path.replace(/namespaces\/.*\//, ""))
      .concat(ofReaders);
    const others = custom.filter((one) => !read.includes(pathOf(one))).map(resourceOf);
    expect(new Set(others)).toEqual(new Set(Object.keys(unread)));
    const created = new Set<string>(custom.map(pathOf));
    expect(ofReaders.filter((one) => !created.has(one))).toEqual([
      // Only owners and tenants create them.
      "/apis/bitnami.com/v1alpha1/sealedsecrets",
      // Only a program without derived keys creates it.
      "/apis/k8s.mariadb.com/v1alpha1/physicalbackups",
    ]);
  });

  it("have a fault or a reason for each kind that is not awaited", () => {
    const kinds = rendered.flatMap(({ objects }) => objects.filter(isUnawaited)).map(resourceOf);
    expect([...new Set(kinds)].toSorted()).toEqual(
      [faults, unread, passive].flatMap((one) => Object.keys(one)).toSorted(),
    );
  });

  it.each(Object.keys(faults))("are reported when broken, if not awaited: %s", async (resource) => {
    const seen = new Set<string>();
    const silent: string[] = [];
    for (const stack of rendered) {
      const broken = stack.objects.filter(
        (one) =>
          resourceOf(one) === resource &&
          isUnawaited(one) &&
          !isExempt(one) &&
          !seen.has(idOf(one)),
      );
      for (const one of broken) seen.add(idOf(one));
      if (broken.length > 0) silent.push(...(await unreported(stack, broken)));
    }
    expect(silent).toEqual([]);
  });

  it("report the backups that wait for their staging claim", async () => {
    const screens: string[] = [];
    for (const { settings: own, objects } of rendered) {
      const backup = objects.find((one) =>
        claimNamesOf(objectAt(one, "spec", "jobTemplate", "spec", "template")).includes(
          stagingClaim,
        ),
      );
      if (backup === undefined) continue;
      const api = new StatusCluster(own);
      for (const one of objects) if (kindOf(one) === "Namespace") put(api, one);
      api.run(`${labelOf(backup, ownerLabel)}/app`, "app:1", own.nodes[0]?.name ?? "");
      put(api, backup, { metadata: { creationTimestamp: ago(4 * 86_400) } });
      screens.push(statusScreen(await reportOf(api, own)));
    }
    expect(screens.join()).toMatch(/tenant-\w+ +DEGRADED .* backup OVERDUE/);
  });
});

describe("a Job that configures Vault", () => {
  const [base, key] = [settings(), "vault/vault-login-1"];
  const aged = (seconds: number): JsonObject => ({ metadata: { creationTimestamp: ago(seconds) } });

  it.each<[string, JsonObject, number, RegExp, string?]>([
    ["has completed", conditions("Complete", "True"), 0, /healthy/],
    ["is new", aged(60), 3, /not configured Vault yet\n.*logs job\/vault-login-1/],
    ["does not end", aged(7_200), 1, /not configured Vault yet; this began/],
    ["gets no pod", aged(7_200), 1, /refuses the pod.*\n +no account/, "no account"],
    ["has failed", conditions("Failed", "True"), 1, /delete job vault-login-1 && .* --refresh/],
  ])("and %s fails no deployment", async (...[, change, code, text, refusal]) => {
    const api = new StatusCluster(base);
    api.set("jobs", key, { metadata: { annotations: { "pulumi.com/skipAwait": "true" } } }, change);
    api.set("jobs", "vault/vault-snapshot-1");
    if (refusal) api.warn(key, "FailedCreate", refusal);
    const report = await reportOf(api, base);
    expect(statusScreen(report, true)).toMatch(text);
    expect([exitCodeOfReport(report), hasFailedDeployment(report)]).toEqual([code, false]);
  });
});
