import { firstLoginOf } from "../../cli/commands/app/password";
import { readEvents } from "../../cli/deploy/preview/events";
import { previewReport } from "../../cli/deploy/preview/report";
import { resultScreen } from "../../cli/deploy/up/result";
import { statusThrough } from "../../cli/health/status/clusterStatus";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { features } from "../../platform/features";
import { stackFileYaml } from "../../simulation/engine/dummyStack";
import { exampleInput } from "../support/examples";
import { StatusCluster } from "../support/statusCluster";

/* Where the commands print the address of an application in the LAN. */

const own = { image: "ghcr.io/me/app:1.9.0", access: "home" };
const apps = [
  { use: "jellyfin", access: "home", node: "home-1", ports: [{ port: 8096, publish: true }] },
  { ...own, name: "notes", ports: [{ port: 3001, publish: true }] },
  { ...own, name: "mqtt", node: "home-0", ports: [{ port: 1883, publish: true }] },
  { ...own, name: "closed", port: 8080 },
  { ...own, name: "game", ports: [{ port: 25565, publish: true }] },
];
const gateway = { address: "10.0.3.19" };
const sections = Object.entries({ ...exampleInput("home"), gateway, apps }).map(
  ([key, value]) => [`hybrid:${key}`, value] as const,
);
const settings = parseSettings(
  stackFileYaml({ config: Object.fromEntries(sections) }),
  "main",
  undefined,
  undefined,
  features,
);

function planOf(app: string, kind: string, before: object, after: object): string {
  const parent = `urn:pulumi:main::hybrid::hybrid:app:App::${app}`;
  const type = `kubernetes:v1:${kind}`;
  const steps = [
    { op: "same", urn: parent, type: "hybrid:app:App", new: { inputs: { app } } },
    {
      op: "update",
      urn: `${parent}-object`,
      type,
      old: { parent, inputs: before },
      new: { parent, inputs: after },
    },
  ];
  const log = steps.map((metadata) => JSON.stringify({ resourcePreEvent: { metadata } }));
  const report = previewReport("main", readEvents(log.join("\n")), {}, [], settings);
  return /Opens to your LAN\n([^]*?)(\n\n|$)/.exec(report)?.[1] ?? "";
}

it("the plan names each new address, and says that it is unencrypted", () => {
  const opened = (app: string): string =>
    planOf(
      app,
      "Service",
      {},
      { metadata: { name: `${app}-home` }, spec: { ports: [{ port: 81 }] } },
    );
  expect(opened("jellyfin")).toMatch(
    /^ {2}jellyfin +http:\/\/10\.0\.3\.17:8096 +unencrypted\n.*may read/,
  );
  expect(opened("notes").match(/http:\S+ +unencrypted/g)).toHaveLength(3);
  expect(opened("mqtt")).toBe("  mqtt  tcp://10.0.3.16:1883");
  expect(opened("in-code")).toContain("port 81 of its node, without TLS");
  const on = (name: string) => ({
    spec: { template: { spec: { nodeSelector: { "kubernetes.io/hostname": name } } } },
  });
  expect(planOf("jellyfin", "Deployment", on("home-0"), on("home-1"))).toContain("10.0.3.17:8096");
  expect(planOf("jellyfin", "Deployment", on("home-1"), on("home-1"))).toBe("");
});

const status = () => statusThrough(new StatusCluster(settings), { stack: "main", settings });

it("the status has the address of the node that runs the pod", async () => {
  const { applications } = (await status()).report;
  expect(Object.fromEntries(applications.map(({ name, urls }) => [name, urls]))).toEqual({
    jellyfin: ["http://10.0.3.17:8096"],
    notes: ["http://10.0.3.18:3001"],
    mqtt: [],
    game: [],
    closed: [],
  });
});

it("'hybrid up' prints the address of a changed application, and leaves no task about a domain", async () => {
  const result = {
    stack: "main",
    settings,
    outputs: {},
    status: await status(),
    backup: {},
    isFirst: false,
    resolving: [],
    changesZones: false,
    needsVaultSetup: false,
  };
  expect(resultScreen({ ...result, changed: ["jellyfin", "mqtt", "closed"] })).toMatch(
    /alone\njellyfin is at http:\/\/10\.0\.3\.17:8096\n {2}First login: hybrid app password jellyfin\n\n/,
  );
  expect(resultScreen(result)).toMatch(/alone\n\nLeft to you\n.*set hybrid:backup.*$/);
});

it("'hybrid app password' prints the address, or the keys that give one", async () => {
  const loginOf = (name: string) =>
    firstLoginOf(settings, name, { find: () => Promise.resolve({}) });
  const jellyfin = await loginOf("jellyfin");
  expect(jellyfin.address).toBe("http://10.0.3.17:8096/");
  expect(jellyfin.note).not.toContain("port-forward");
  expect(await loginOf("notes")).toMatchObject({
    address: "http://10.0.3.16:3001/",
    note: expect.stringContaining("http://10.0.3.17:3001 or http://10.0.3.18:3001") as string,
  });
  expect((await loginOf("mqtt")).address).toBeUndefined();
  expect((await loginOf("closed")).note).toContain(
    `add 'ports: [{"port":8080,"publish":true}]' at hybrid:apps[3]`,
  );
});
