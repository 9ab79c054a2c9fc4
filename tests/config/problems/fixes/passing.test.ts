import type { Problem } from "../../../../config/problems/problem";
import { serverTypes } from "../../../../config/sections/values/serverTypes";
import { validate } from "../../../../platform/settings/validate";
import { exampleInput } from "../../../support/examples";
import { settingsInput } from "../../../support/settings";
import { node } from "../../fixture";
import { withApp } from "../../otherForms";
import { edited } from "./edits";
import { printedProblems, stackText } from "./faultyFiles";

/** The file after all printed edits, from its end, so that the other lines keep their numbers. */
const afterFixes = (text: string): string =>
  printedProblems(text)
    .map(({ path, fix }) => {
      const [, line, sentence = fix] = /^in line (\d+) of \S+, (.*)$/.exec(fix) ?? [];
      return { line: Number(line), sentence, path };
    })
    .toSorted((one, other) => other.line - one.line)
    .reduce((file, { line, sentence, path }) => edited(file, line, sentence, path), text);

it("proposes no quotes for a number that is invalid as a text too", () => {
  const text = stackText({ cluster: { kubernetesVersion: 1.31 } }).replace("1.31", "1.30");
  expect(printedProblems(text).map(({ fix }) => fix)).toEqual([
    expect.stringContaining("write a release such as 'v1.36."),
  ]);
});

it("names what leaves a variable without a value", () => {
  const { problems } = validate(settingsInput(withApp({ env: { A: "a", b: null } })));
  expect(problems.map(({ message }) => message)).toEqual([
    expect.stringMatching(/got null; a value needs quotes .* comma/),
  ]);
});

it.each<[object, string]>([
  [withApp({ image: "https://ghcr.io/me/a:1.0.0" }), '"ghcr.io/me/a:1.0.0"'],
  [withApp({ image: "ghcr.io/Me/A:V1" }), '"ghcr.io/me/a:V1"'],
  [withApp({ name: "My_Blog" }), '"my-blog"'],
  [withApp({ env: { A: null } }), 'to ""'],
  [withApp({ memoryMiB: "2G" }), "to 2048"],
  [withApp({ memoryMiB: "512m" }), "to 512"],
  [withApp({ volumes: { "/a": "1500Mi" } }), "to 2"],
  [withApp({ volumes: { data: 1 } }), "to /data"],
  [withApp({ command: "serve --port 80" }), '["serve","--port","80"]'],
  [withApp({ command: "a && b" }), '["sh","-c","a && b"]'],
  [withApp({ port: 80, health: "healthz" }), '"/healthz"'],
  [withApp({ port: 80, hostname: "https://A.example.org/" }), '"a.example.org"'],
  [
    withApp({ egress: ["internet", "https://a.example.net:8443/"] }),
    '["internet","a.example.net:8443"]',
  ],
  [{ sites: { home: { nameservers: "10.2.0.1, 10.2.0.3" } } }, '["10.2.0.1","10.2.0.3"]'],
  [{ sites: { home: { proxmox: { endpoint: "10.2.0.2:8006" } } } }, '"https://10.2.0.2:8006"'],
  [{ sites: { vps: { extensions: ["qemu-guest-agent"] } } }, '"siderolabs/qemu-guest-agent"'],
  [{ cluster: { kubernetesVersion: "latest" } }, "such as v1.36."],
  [{ cluster: { kubernetesVersion: 1.36 } }, "such as v1.36."],
  [node("homeWorker0", { memoryMiB: 1_024 }), "to 3200"],
  [node("homeWorker0", { localPathGiB: 9_000 }), "to 108"],
  [{ cluster: { etcd: { electionMilliseconds: 100 } } }, "to 2500"],
])("the fix of %j names %s, and the stack passes with it", (overrides, value) => {
  const text = stackText(overrides);
  expect(printedProblems(text).map(({ fix }) => fix)).toEqual([expect.stringContaining(value)]);
  expect(printedProblems(afterFixes(text))).toEqual([]);
});

it.each<[object, ...string[]]>([
  [
    withApp({ ports: ["8080:80"] }),
    "by 'port: 80' and a 'hostname'",
    "opens the port 8080 to the whole internet",
  ],
  [
    withApp({ ports: ["5353:53/udp"] }),
    '{"port":53,"protocol":"udp","publish":5353}',
    "whole internet",
  ],
  [withApp({ environment: { TZ: "UTC" } }), "by 'env'"],
  [withApp({ restart: "always" }), "remove hybrid:apps[0].restart"],
  [withApp({ volumes: ["./html:/srv/html"] }), '{"/srv/html": 10}'],
  [withApp({ podSecurity: "privileged", devices: ["/dev/dri"] }), "graphics: true"],
  [{ dns: { target: "a1.cfargotunnel.com" } }, "tunnels are not supported"],
  [
    { sharedStorage: { server: "nas.lan", path: "//nas.lan/photos" } },
    "SMB shares are not supported",
  ],
])("answers %j in our words", (overrides, ...texts) => {
  const printed = validate(settingsInput(overrides))
    .problems.map(({ message, fix }) => `${message} ${fix}`)
    .join("\n");
  for (const text of texts) expect(printed).toContain(text);
});

it("asks for a second VM if the only node has a GPU", () => {
  const input = exampleInput("one-vm") as { nodes: readonly object[] };
  const gpu = { pciPath: "0000:01:00.0", deviceId: "10de:2204" };
  const { problems } = validate({ ...input, nodes: input.nodes.map((one) => ({ ...one, gpu })) });
  expect(problems.map(({ fix }) => fix).join()).toContain("add a second VM");
  expect(problems.map(({ fix }) => fix).join()).not.toContain("workloads");
});

function problemsOfType(serverType: string, location: string): readonly Problem[] {
  const change = { serverType, orderedOn: undefined };
  const nodes = node("vpsCp0", change, { vpsCp1: change });
  return validate(settingsInput({ sites: { vps: { location } }, ...nodes })).problems;
}

it("an ARM type is answered with an x86 type of its size", () => {
  const [first] = problemsOfType("cax21", "fsn1");
  expect(first?.message).toContain("ARM servers are not supported");
  expect(first?.fix).toMatch(/ cx33$/);
});

it.each(["hil", "fsn1", "sin"])("every server type that a fix names in %s passes", (location) => {
  const proposed = ["cax11", "cax41", "cx22", "large", ...Object.keys(serverTypes)]
    .flatMap((type) => problemsOfType(type, location))
    .flatMap(({ fix }) => /serverType(?:'|, such as) (\w+)/.exec(fix)?.[1] ?? []);
  expect(proposed.length).toBeGreaterThan(8);
  for (const type of new Set(proposed)) expect(problemsOfType(type, location)).toEqual([]);
});

it("the fix of too little memory names a server type", () => {
  expect(problemsOfType("cpx22", "fsn1")[0]?.fix).toContain("a larger serverType, such as c");
});

it.each([
  [{ network: { adminCidrs: "10.0.0.1" } }, "hybrid:network.adminCidrs[0]"],
  [withApp({ ports: [70000] }), "hybrid:apps[0].ports[0].port"],
])(
  "the fix below another form, as in %j, is an edit: a command cannot reach it",
  (overrides, path) => {
    const [problem] = printedProblems(`${stackText(overrides)}encryptionsalt: v1:x\n`);
    expect(problem?.fix).toMatch(/^in line \d+ of /);
    expect(problem?.fix).toContain(path);
  },
);

it("no fix shows a value that may be a secret", () => {
  const problems = printedProblems(
    stackText(withApp({ pullSecret: { registry: "a", username: "b", config: "Hunter 2" } })),
  );
  expect(problems).toHaveLength(1);
  expect(JSON.stringify(problems)).not.toMatch(/hunter/i);
});
