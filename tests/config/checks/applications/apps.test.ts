import { homeAppMemory } from "../../../../config/checks/sizing/homeMemory";
import { listenerHostnames } from "../../../../config/model/network/gatewayListeners";
import { platformWith, validate } from "../../../../platform/settings/validate";
import { settings, settingsInput } from "../../../support/settings";

const blog = {
  name: "blog",
  image: "ghcr.io/me/blog:1.4.2",
  site: "vps",
  port: 8080,
  hostname: "blog.example.org",
} as const;

const numbers = (length: number): readonly number[] =>
  Array.from({ length }, (_, index) => 1_000 + index);
const withVolumes = (...paths: readonly string[]) => ({
  ...blog,
  user: 1000,
  volumes: Object.fromEntries(paths.map((path) => [path, 10])),
});
const publishing = (...ports: readonly number[]) => ({
  ...blog,
  ports: ports.map((publish, index) => ({ port: 2000 + index, publish })),
});

/** Problems of a stack file with these applications, as `path: message`. */
const problemsWith = (...apps: readonly object[]): readonly string[] =>
  validate(settingsInput({ apps })).problems.map(({ path, message }) => `${path}: ${message}`);

describe("applications in the stack file", () => {
  it("accepts one of five keys, and a ready-made one with a name", () => {
    expect(problemsWith(blog, { name: "git", use: "gitea" })).toEqual([]);
  });

  it.each<[string, readonly object[], string]>([
    [
      "an image without a tag",
      [{ ...blog, image: "nginx" }],
      "apps[0].image: expected an image with a tag",
    ],
    [
      "the tag 'latest'",
      [{ ...blog, image: "nginx:latest" }],
      "apps[0].image: expected an image with a tag",
    ],
    ["no image", [{ name: "blog", site: "vps" }], "apps[0].image: is missing"],
    ["no site", [{ name: "blog", image: "a:1" }], "apps[0].site: is missing"],
    [
      "a namespace of the cluster",
      [{ ...blog, name: "vault" }],
      "apps[0].name: expected another name",
    ],
    [
      "a name twice",
      [blog, { ...blog, hostname: "b.example.org" }],
      "apps[1].name: expected another name",
    ],
    [
      "a host name twice",
      [blog, { ...blog, name: "b" }],
      "apps[1].hostname: expected another hostname",
    ],
    [
      "the host name of the models",
      [{ ...blog, hostname: "ai.example.org" }],
      "which hybrid:inference.hostname has too",
    ],
    ["a host name without a port", [{ ...blog, port: undefined }], "apps[0].port: is missing"],
    [
      "a second writer of a volume",
      [{ ...blog, replicas: 2, volumes: { "/data": 10 } }],
      "apps[0].replicas: expected 1, got 2",
    ],
    [
      "a schedule with a port",
      [{ ...blog, schedule: "0 3 * * *" }],
      "apps[0].schedule: expected no schedule",
    ],
    [
      "a call to nobody",
      [{ ...blog, calls: ["search"] }],
      'apps[0].calls: expected names of other applications, got "search"',
    ],
    [
      "volumes without an owner",
      [{ ...blog, volumes: { "/data": 10 } }],
      "apps[0].user: is missing",
    ],
    [
      "more memory than home has",
      [{ ...blog, site: "home", memoryMiB: 65_536 }],
      "apps: expected memory requests of at most",
    ],
    [
      "more memory than a VPS has",
      [{ ...blog, memoryMiB: 8_192 }],
      "nodes: expected memory requests of at most 5734 MiB on a VPS",
    ],
    ["no name", [{ image: "a:1", site: "vps", port: "x" }], "apps[0].name: is missing"],
    ["root under the restricted standard", [{ ...blog, user: 0 }], "a user other than root"],
    ["a GPU", [{ ...blog, gpu: true }], "only nodes at home have a GPU"],
    [
      "a device without privileges",
      [{ ...blog, devices: ["/dev/ttyUSB0"] }],
      "it controls its node",
    ],
    ["a path in Vault", [{ ...blog, secrets: { A: { vault: "a/b#c" } } }], "only its own entry"],
    ["a private domain", [{ ...blog, hostname: "nas.home.arpa" }], "no certificates below .arpa"],
    [
      "a name server's name",
      [{ ...blog, hostname: "ns1.example.org" }],
      "hybrid:dns.nameServers has too",
    ],
    [
      "a 65th listener",
      [{ ...blog, hostname: numbers(62).map((n) => `a${n}.example.net`) }],
      "at most 63 host names, got 64",
    ],
    [
      "a limit below the request",
      [{ name: "www", use: "website", memoryMiB: 128 }],
      "at least the request of 128, got 64",
    ],
    [
      "a variable twice",
      [{ ...blog, env: { A: 1 }, secrets: { A: { generate: 16 } } }],
      "got A in 'secrets' too",
    ],
    ["two volumes of one name", [withVolumes("/a-b", "/a/b")], 'both named "a-b"'],
    ["a volume without a name", [withVolumes("/_")], "expected a path of 1 to 63"],
    [
      "a volume with a long name",
      [withVolumes(`/${"a".repeat(64)}`)],
      "expected a path of 1 to 63",
    ],
    [
      "a volume named as the files",
      [{ ...withVolumes("/files"), files: { "/a": "" } }],
      "the volume of 'files' has",
    ],
    [
      "two files of one name",
      [{ ...blog, files: { "/a__b": "", "/a/b": "" } }],
      'both named "a__b"',
    ],
    [
      "one claim name in two applications",
      [withVolumes("/db/data"), { ...withVolumes("/data"), name: "blog-db" }],
      "has the claim blog-db-data too",
    ],
    [
      "a sidecar named as the application",
      [{ ...blog, containers: [{ name: "blog", image: "a:1" }] }],
      "apps[0].containers: expected a name",
    ],
    [
      "a published HTTP port",
      [{ ...blog, ports: [{ port: 8080, publish: true }] }],
      "expected no published HTTP port",
    ],
    ["a published port of the Gateway", [publishing(443)], "belongs to the Gateway"],
    ["a published port of DNS", [publishing(53)], "belongs to the name servers"],
    ["a published port of the cluster", [publishing(2379)], "belongs to etcd"],
    ["a published node port", [publishing(30500)], "belongs to the node ports"],
    [
      "a port that two publish",
      [publishing(22), { ...publishing(22), name: "b" }],
      "belongs to hybrid:apps[0]",
    ],
    [
      "more ports than the firewall takes",
      [publishing(...numbers(44))],
      "at most 45 ports, got 46",
    ],
    ["a published port out of range", [publishing(70000)], "apps[0].ports[0].publish: expected"],
    ["a port out of range", [{ ...blog, port: 70000 }], "apps[0].port: expected"],
  ])("rejects %s", (_, apps, problem) => {
    expect(problemsWith(...apps).join("\n")).toContain(problem);
  });

  it("names a ready-made application as its `use`", () => {
    const { apps } = settings({ apps: [{ use: "registry", hostname: "registry.example.org" }] });
    expect(apps.map(({ name }) => name)).toEqual(["registry"]);
  });

  it("accepts a host name for published ports, and one number for both protocols", () => {
    const ports = ["tcp", "udp"].map((protocol) => ({ port: 22000, protocol, publish: true }));
    expect(problemsWith({ ...blog, port: undefined, ports })).toEqual([]);
  });

  it.each([
    { memoryMiB: 6_000, replicas: 2, fits: true },
    { memoryMiB: 7_000, replicas: 1, fits: false },
    { memoryMiB: 4_000, replicas: 3, fits: false },
  ])(
    "places $replicas × $memoryMiB MiB on two workers with 6144 free: $fits",
    ({ fits, ...size }) => {
      const worker = { site: "home", role: "worker", memoryMiB: 8_192 } as const;
      const problems = homeAppMemory({
        appReader: platformWith().appReader,
        nodes: [{ site: "vps", role: "controlplane" }, worker, worker],
        apps: [{ ...blog, ...size, site: "home" }],
      });
      expect(problems.map(({ path }) => path)).toEqual(fits ? [] : ["apps[0].memoryMiB"]);
    },
  );

  it("checks the valid keys of an entry beside its invalid ones", () => {
    const app = {
      ...blog,
      user: 1000,
      replicas: 2,
      volumes: { "/a": 10, "/b": "big" },
      calls: [7],
    };
    expect(problemsWith(app).join()).toContain("apps[0].replicas: expected 1");
  });

  it("reports the problems of all applications at once", () => {
    expect(problemsWith({ ...blog, name: "dns" }, { name: "b", image: "b:1" })).toHaveLength(2);
  });
});

describe("listeners of the Gateway", () => {
  const listenersFor = (hostname: string): readonly string[] =>
    listenerHostnames(settings({ apps: [{ ...blog, hostname }] })).slice(2);

  it.each([
    ["shares the wildcard of its zone", "blog.example.org", ["*.example.org"]],
    ["uses the listener that the stack file has", "www.example.org", []],
    ["gets a certificate of its own at the zone apex", "example.org", ["example.org"]],
    [
      "gets a certificate of its own two labels below the zone",
      "a.b.example.org",
      ["a.b.example.org"],
    ],
    [
      "gets a certificate of its own outside of the zones",
      "blog.example.net",
      ["blog.example.net"],
    ],
  ])("a host name %s", (_, hostname, listeners) => {
    expect(listenersFor(hostname)).toEqual(listeners);
  });
});
