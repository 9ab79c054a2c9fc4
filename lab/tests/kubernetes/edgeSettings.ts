import fc from "../../../tests/support/properties";

/* Settings at the limits of the schema, and with the names that the program uses itself. Many are invalid. */

type Keys = Readonly<Record<string, unknown>>;

/** A host name of a given length, which is at least 205. */
const longHostname = (length: number): string =>
  `${"a".repeat(length - 204)}.${`${"b".repeat(63)}.`.repeat(3)}example.net`;

const hostnames = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `h${index}.example.org`);

const ownNames = ["backup", "files", "program", "pull", "restic", "restore", "shared", "tmp"];
const oddPaths = [
  "/..a",
  "/a/..b",
  "/.",
  "/a/.",
  "/_",
  "/A_b.c",
  `/${"a".repeat(63)}`,
  "/a".repeat(100),
];
const paths = [...ownNames.map((name) => `/${name}`), ...oddPaths, "/data", "/data/", "/data/a"];
const pullSecret = { registry: "ghcr.io", username: "me", config: "password" };
const allSecrets = { A: { generate: 16 }, B: { config: "password" }, C: { vault: "c" } };

/** Keys of an application. */
export const edges: readonly Keys[] = [
  ...[...ownNames, "a".repeat(40), "kube-a"].map((name) => ({
    name,
    pullSecret,
    secrets: allSecrets,
    files: { "/etc/a": "" },
    volumes: { "/var": 1 },
  })),
  ...paths.flatMap((path) => [{ volumes: { [path]: "1Gi" } }, { files: { [path]: "text" } }]),
  { volumes: { "/data": 1 }, files: { "/data": "" } },
  { shared: { "/data": "a" }, files: { "/data": "" } },
  ...[".", "./a", "a/", "a b", "..a", "$(A)"].map((directory) => ({ shared: { "/s": directory } })),
  { files: { "/a": "a".repeat(600_000), "/b": "b".repeat(600_000) } },
  { files: { "/a": "é".repeat(600_000) } },
  { files: { "/a": "a".repeat(2 ** 19), "/b": "b".repeat(2 ** 19) } },
  ...[".", "..", "..a", "a".repeat(253)].map((vault) => ({ secrets: { A: { vault } } })),
  ...[253, 254].map((length) => ({ secrets: { ["A".repeat(length)]: { generate: 128 } } })),
  ...[249, 250, 253].map((length) => ({ port: 80, hostname: longHostname(length) })),
  ...[16, 17].map((count) => ({ port: "8080", hostname: hostnames(count) })),
  { port: 65535, hostname: "Bücher.Example.NET." },
  { hostname: "game.example.org", ports: [{ port: 65535, protocol: "UDP", publish: true }] },
  { ports: ["53/udp", 53, { port: 1, publish: 65535 }] },
  { env: ["A=b=c", "_="], command: "a", args: ["", 1] },
  { use: "jellyfin", containers: [{ name: "a-setup", image: "a:1" }] },
  { env: { A: 1e21, b: true } },
  ...["@daily", "? ? * * *", "*/60 0-23/24 29 FEB *", "0 0 * * sun,6", "1/2 * ?/3 * *"].map(
    (schedule) => ({ schedule }),
  ),
  { name: "a".repeat(40), schedule: "0 0 * * *", volumes: { "/a": 1 } },
  { port: 1, health: "/%zz?é#", startSeconds: 10, stopSeconds: 10, replicas: 10, memoryMiB: 8 },
  { cpuCores: "1m" },
  { user: 0, podSecurity: "baseline", volumes: { "/a": 10_000 } },
  { user: 65_535, containers: [{ name: "a".repeat(63), image: "a:1", memoryMiB: 8 }] },
  ...["gitea", "jellyfin", "registry", "website"].map((use) => ({
    use,
    image: undefined,
    hostname: "r.example.org",
  })),
];

export const plainApp = { name: "a", image: "ghcr.io/me/a:1.0.0", site: "home", user: 1_000 };

const path = fc.oneof(fc.constantFrom(...paths), fc.stringMatching(/^(\/[aB0._-]{1,3}){1,3}$/));
const byPath = (value: unknown): fc.Arbitrary<Keys> =>
  fc.dictionary(path, fc.constant(value), { maxKeys: 3, noNullPrototype: true });
const port = fc.oneof(fc.constantFrom(53, 80, 443), fc.integer({ min: 1, max: 65535 }));

const randomKeys: fc.Arbitrary<Keys> = fc.oneof(
  fc.record({ volumes: byPath(1), files: byPath(""), shared: byPath("a") }, { requiredKeys: [] }),
  fc.record({ port, hostname: fc.domain() }),
  fc.record({
    ports: fc.array(
      fc.record({
        port,
        protocol: fc.constantFrom("tcp", "udp"),
        publish: fc.oneof(fc.boolean(), port),
      }),
      { maxLength: 3 },
    ),
  }),
  fc.record({
    env: fc.dictionary(fc.stringMatching(/^[A_b]\w{0,3}$/), fc.string(), { noNullPrototype: true }),
  }),
  fc.record({ site: fc.constant("vps"), cpuCores: fc.double({ min: 0.001, max: 2, noNaN: true }) }),
);

/** The names are prefixes of each other, so that the names of their resources can collide. */
const names = ["a", "a-backup", "a-digest", "a-data", "a-public"];

export const randomApps: fc.Arbitrary<readonly Keys[]> = fc
  .array(fc.array(fc.oneof(fc.constantFrom(...edges), randomKeys), { maxLength: 3 }), {
    minLength: 1,
    maxLength: names.length,
  })
  .map((apps) =>
    apps.map(
      (parts, index) => Object.assign({}, plainApp, { name: names[index] }, ...parts) as Keys,
    ),
  );

/** Applications whose resources would have the same name. */
export const collidingApps: readonly (readonly Keys[])[] = [
  [
    { ...plainApp, secrets: { A: { generate: 16 } } },
    { ...plainApp, name: "a-digest", secrets: { salt: { generate: 16 } } },
  ],
  [
    { ...plainApp, volumes: { "/b/c": 1 } },
    { ...plainApp, name: "a-b", volumes: { "/c": 1 } },
  ],
];

const label = fc.constantFrom("a".repeat(63), "a-0", "default");
const bucket = fc.record({
  bucket: fc.constantFrom("0.0", "b".repeat(63)),
  endpoint: fc.constantFrom("https://s3.example.org", "https://[2001:db8::1]:9000/a b"),
  prefix: label,
  cron: fc.constantFrom("@weekly", "? */24 1-31 JAN-dec *"),
});
const recipients = [`age1${"q".repeat(58)}`];

/** Sections other than `apps`. */
export const randomSections: fc.Arbitrary<Keys> = fc.record({
  cluster: fc.record({
    name: fc.constantFrom("c".repeat(30), "c"),
    etcd: bucket.map((snapshots) => ({ snapshots: { ...snapshots, recipients } })),
  }),
  gateway: fc
    .subarray([longHostname(249), longHostname(253), "*.example.org", "0.example.org", "É.fr"])
    .map((more) => ({ hostnames: ["ai.example.org", ...more] })),
  dns: fc.record({ backup: bucket, externalDns: fc.record({ ownerId: label }) }),
  vault: fc.record({ snapshots: bucket }),
  inference: fc.record({
    hostname: fc.constant("AI.example.org"),
    volumeGiB: fc.constantFrom("16Ti", 10),
    models: fc
      .constantFrom("A/b_c.d:Q4_K_M", `${"m".repeat(80)}:1`)
      .map((name) => [{ name, weightsMiB: 1, cacheKiBPerToken: 0 }]),
  }),
});
