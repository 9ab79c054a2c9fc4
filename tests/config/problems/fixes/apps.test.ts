import { Editor, keysOf } from "./editor";
import { printedProblems, stackText } from "./faultyFiles";

const first = { name: "a", use: "registry", hostname: "a.example.org" };
const app = { name: "b", image: "b:1", site: "home", user: 1_000 };
const sharedStorage = { server: "10.2.0.5", path: "/media" };
const shared = { "/media": "media" };
const sidecar = { name: "b", image: "c:1" };

// Each case: the faulty keys of the second application, the printed edit, and the keys after that edit.
it.each<[object, string, object]>([
  [{ image: undefined }, "add 'image'", { image: "b:1" }],
  [{ name: "vault" }, "choose another name", { name: "c" }],
  [{ name: "a" }, "choose another 'name'", { name: "c" }],
  [
    { access: "home", port: 80, hostname: "b.example.net" },
    "a name below example.org",
    { hostname: "b.example.org" },
  ],
  [
    { access: "home", ports: [{ port: 8443, publish: 443 }] },
    "'publish'",
    { ports: [{ port: 8443, publish: 8443 }] },
  ],
  [{ hostname: "b.example.org" }, "add 'port'", { port: 80 }],
  [{ port: 80, hostname: first.hostname }, "another 'hostname'", { hostname: "b.example.org" }],
  [{ port: 80, hostname: "b.lan" }, "a name below example.org", { hostname: "b.example.org" }],
  [{ replicas: 2, volumes: { "/a": 1 } }, "set 'replicas' to 1", { replicas: 1 }],
  [{ user: undefined, volumes: { "/a": 1 } }, "add 'user', such as 1000", { user: 1_000 }],
  [{ user: 0 }, "add 'podSecurity: baseline'", { podSecurity: "baseline" }],
  [{ port: 80, schedule: "0 3 * * *" }, "remove 'schedule'", { schedule: undefined }],
  [{ memoryLimitMiB: 8 }, "set 'memoryLimitMiB' to 512", { memoryLimitMiB: 512 }],
  [{ env: { A: "a" }, secrets: { A: { generate: 16 } } }, "remove A", { env: {} }],
  [{ calls: ["c"] }, "choose from a", { calls: ["a"] }],
  [{ volumes: { "/a-b": 1, "/a/b": 1 } }, "change the path", { volumes: { "/a-b": 1, "/c": 1 } }],
  [{ containers: [sidecar] }, "rename the container", { containers: [{ ...sidecar, name: "c" }] }],
  [{ port: 81, ports: [{ port: 80 }] }, "remove it from 'ports'", { ports: [] }],
  [{ ports: [{ port: 22, publish: 53 }] }, "'publish'", { ports: [{ port: 22, publish: 22 }] }],
  [{ skipBackup: ["/a"] }, "remove the path", { skipBackup: [] }],
  [{ site: "vps", shared }, "set 'site' to home", { site: "home" }],
  [{ volumes: { "/media": 1 }, shared }, "another path", { shared: { "/a": shared["/media"] } }],
])("an application with %j is valid after the edit %j", (faulty, sentence, corrected) => {
  const text = stackText({ sharedStorage, apps: [first, { ...app, ...faulty }] });
  const problems = printedProblems(text);
  expect(problems.map(({ fix }) => fix)).toEqual([expect.stringContaining(sentence)]);
  const { path = "", fix = "" } = problems[0] ?? {};
  const editor = new Editor(text, Number(/^in line (\d+) of Pulumi\.mine\.yaml/.exec(fix)?.[1]));
  editor.here(path);
  editor.set(keysOf("apps[1]"), JSON.stringify({ ...app, ...faulty, ...corrected }));
  expect(printedProblems(editor.document.toString())).toEqual([]);
});
