import { restoreVariable } from "../../config/base/pulumi/restoreRun";
import {
  toleranceOfRun,
  tolerateDeployed,
  undeployable,
  unknownStateVariable,
} from "../../config/checks/common/tolerance";
import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../config/base/json";
import { recoveryVariable } from "../../config/base/pulumi/recoveryRun";
import { replaceVariable } from "../../config/base/pulumi/replaceRun";
import { validate } from "../../config/validate";
import { features } from "../../features";
import { configOf, dummySecrets } from "../../simulation/engine/dummyStack";
import { EngineProject, root } from "../support/engine";
import { fakeStackFile } from "../support/fakeCluster";
import { recordedText } from "../support/recordedState";
import { prodNodes, settingsInput } from "../support/settings";

/* Each of these settings cannot work, and an earlier release accepted it. */

const own = { image: "ghcr.io/me/app:1.0", site: "home", user: 1_000 };
const faults = {
  nodes: Object.values(prodNodes).map((one) =>
    one.site === "home" && one.gpu ? { ...one, gpu: { ...one.gpu, deviceId: "10de:1b80" } } : one,
  ),
  sites: { home: { extensions: ["siderolabs/qemu-guest-agent", "siderolabs/tailscale"] } },
  dns: {
    target: "a1.cfargotunnel.com",
    zones: [{ name: "example.org", records: [{ name: "ai", type: "TXT", values: ["proof"] }] }],
  },
  vault: { snapshots: { bucket: "saved", endpoint: "https://saved.fsn1.your-objectstorage.com" } },
  sharedStorage: { server: "10.2.0.9", path: "//nas/photos" },
  shares: { nas: { server: "10.2.0.9", path: "/tank" } },
  login: {
    hostname: "id.example.org",
    people: [
      { username: "owner", email: "Family@example.org" },
      { username: "family@example.org", email: "guest@example.org", groups: ["hybrid-deployment"] },
    ],
  },
  apps: [
    {
      ...own,
      name: "tv",
      podSecurity: "privileged",
      node: "talos-pve-worker-0",
      devices: ["/dev/dri"],
      shared: { "/a": "a" },
    },
    {
      ...own,
      name: "vectors",
      image: "tensorchord/pgvecto-rs:pg16-v0.3.0",
      shared: { "/var/lib/postgresql/data": "nas:db" },
    },
    { ...own, name: "maps", database: { extensions: ["postgis"], locale: "en_UK.UTF-8" } },
    { ...own, name: "shop", database: { site: "home", image: "postgres:17.2" } },
    { use: "website", hostname: "www.example.org", login: "oidc" },
  ],
};

const refusedWith = (state: readonly JsonObject[] | undefined): readonly string[] =>
  validate(
    settingsInput(faults),
    features,
    undefined,
    tolerateDeployed(() => state),
  ).problems.map(({ path }) => path);

const project = EngineProject.ofProgram();
const stack = "mine";
const config = configOf(fakeStackFile(faults));
const record = "dns.zones[0].records[0]";
const secrets = {
  ...dummySecrets,
  "hybrid:backupAccessKeyId": "key-id",
  "hybrid:backupSecretKey": "key-secret",
};

/** What the program makes of the faults. */
let deployed: readonly JsonObject[];

beforeAll(async () => {
  await project.pulumi(["stack", "init", stack]);
  project.configure(stack, config, secrets);
  // A restore into an empty state passes the program and the pack.
  const { code, stdout } = await project.pulumi(
    ["preview", "--stack", stack, "--json", "--policy-pack", `${root}/policies`],
    { [restoreVariable]: "true" },
  );
  const result = JSON.parse(stdout) as Json;
  if (code !== 0) throw new Error(JSON.stringify(objectsAt(result, "diagnostics").slice(-3)));
  deployed = objectsAt(result, "steps").map((step) => objectAt(step, "newState"));
});

afterAll(() => {
  project.dispose();
});

it("refuses each fault for a new stack and for one without it, and none that is deployed or unknown", () => {
  expect(refusedWith([]).toSorted()).toEqual([
    "apps[0].devices",
    "apps[1].shared",
    "apps[2].database.extensions[0]",
    "apps[2].database.locale",
    "apps[3].database.image",
    "apps[4].login",
    "dns.target",
    record,
    "login.people[1].groups[0]",
    "login.people[1].username",
    "nodes[4].gpu.deviceId",
    "sharedStorage.path",
    "sites.home.extensions[1]",
    "vault.snapshots.endpoint",
  ]);
  const healthy = JSON.parse(recordedText("b0135dea", "state.json")) as Json;
  expect(refusedWith(objectsAt(healthy, "deployment", "resources"))).toEqual(refusedWith([]));
  expect([...refusedWith(deployed), ...refusedWith(undefined)]).toEqual([]);
});

it.each([
  ["the record", '"TXT"', '"MX"'],
  ["the route", ":HTTPRoute::", ":Other::"],
  ["the name in dns.target", faults.dns.target, "203.0.113.7"],
])("refuses the TXT record if %s is new", (_, now, before) => {
  const state = JSON.parse(JSON.stringify(deployed).replaceAll(now, before)) as JsonObject[];
  expect(refusedWith(state)).toContain(record);
});

it.each([recoveryVariable, replaceVariable, unknownStateVariable])(
  "refuses no fault with %s",
  (name) => {
    const replaced = jest.replaceProperty(process, "env", { [name]: "true" });
    const tolerates = toleranceOfRun(() => []);
    replaced.restore();
    expect(tolerates(undeployable)).toBe(true);
  },
);

it("'pulumi up' warns of the deployed faults and stops at the new one, and 'pulumi destroy' at none", async () => {
  // As components, they need no provider.
  const resources = deployed
    .filter((one) => !/:(Schematic|Stack)$|^pulumi:providers/.test(textAt(one, "type")))
    .map(({ urn, type, inputs }) => ({ urn, type, inputs }));
  project.writeState(stack, { manifest: { time: "2026-01-03T00:00:00Z" }, resources });
  const options = ["--stack", stack, "--yes", "--skip-preview"];
  const { code, stdout } = await project.pulumi(["up", ...options]);
  expect(stdout).toContain(`warning: hybrid:${record}: expected no TXT record`);
  expect(stdout).toMatch(/has 1 problem:\s+hybrid:sites\.home\.extensions\[1\]: /);
  expect(code).not.toBe(0);
  project.writeState(stack, {
    manifest: { time: "2026-01-03T00:00:00Z" },
    resources: resources.slice(0, 1),
  });
  expect((await project.pulumi(["destroy", ...options])).code).toBe(0);
});
