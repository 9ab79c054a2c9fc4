import { containers } from "../../../catalog/containers";
import { homeCertificateNames } from "../../../config/model/network/appAccess";
import { neededAtHome } from "../../../platform/homeAccess/model";
import { validate } from "../../../platform/settings/validate";
import { exampleInput } from "../../support/examples";
import { merged } from "../../support/settings";

const hostname = "wiki.home.example.org";
const wiki = { name: "wiki", image: "wiki:1", port: 8080, hostname, access: "home" };
const blog = { name: "blog", image: "blog:1", site: "home" };
const provider = { provider: { name: "cloudflare", zones: ["example.org"] } };
const clients = (...clientCidrs: readonly string[]) => ({ sites: { home: { clientCidrs } } });
const publishing = (app: object, publish: number) => ({ ...app, ports: [{ port: 9000, publish }] });
const zoneWith = (record: object) => ({
  dns: { zones: [{ name: "example.org", records: [record] }] },
});

const problemsOf = (example: string, overrides: object): readonly string[] =>
  validate(
    merged(exampleInput(example), { apps: [wiki], ...overrides }) as Record<string, unknown>,
  ).problems.map(({ path, message, fix }) => `${path}: ${message}. Fix: ${fix}`);

it.each<[string, string, object, RegExp]>([
  ["a cluster of VPS", "vps", {}, /^apps\[0\]\.access: .*no node at home.*add a worker at home/],
  ["one VPS", "one-vps", {}, /^apps\[0\]\.access: .*no node at home/],
  ["no zone", "entry", {}, /^apps\[0\]\.hostname: .*DNS-01.*add hybrid:dns\.provider/],
  ["a Gateway on the nodes", "one-vm", { dns: provider }, /^gateway\.address: is missing.*443/],
  [
    "the site vps",
    "hybrid",
    { apps: [{ ...wiki, site: "vps" }] },
    /^apps\[0\]\.site: .*site' home$/,
  ],
  [
    "the registry",
    "hybrid",
    { apps: [{ use: "registry", hostname, access: "home" }] },
    /^apps\[0\]\.access: .*nodes pull/,
  ],
  [
    "a listener with its name",
    "hybrid",
    { gateway: { hostnames: [hostname] } },
    /^gateway\.hostnames\[0\]: expected a public host name/,
  ],
  [
    "a host name without HTTP",
    "hybrid",
    { apps: [publishing({ ...wiki, port: undefined }, 22)] },
    /^apps\[0\]\.port: is missing/,
  ],
  [
    "its name in the egress of another one",
    "hybrid",
    { apps: [wiki, { ...blog, egress: [hostname] }] },
    /^apps\[1\]\.egress: .*list wiki in 'calls'/,
  ],
  [
    "an image at its name",
    "hybrid",
    { apps: [wiki, { ...blog, image: `${hostname}/blog:1` }] },
    /^apps\[1\]\.image: expected a registry that nodes reach/,
  ],
  [
    "the name of the proxy's namespace",
    "hybrid",
    { apps: [wiki, { ...blog, name: "home-access" }] },
    /^apps\[1\]\.name: .*a namespace of the cluster itself/,
  ],
  [
    "a port of another one",
    "hybrid",
    { apps: [publishing(wiki, 22), publishing({ ...blog, access: "home" }, 22)] },
    /^apps\[1\]\.ports: .*free on the home nodes.*hybrid:apps\[0\]/,
  ],
  [
    "a public port on the same addresses",
    "one-vm",
    { apps: [publishing(blog, 22), publishing({ ...wiki, hostname: undefined }, 22)] },
    /^apps\[1\]\.ports: .*free on the home nodes/,
  ],
  [
    "public clients",
    "hybrid",
    clients("0.0.0.0/0"),
    /clientCidrs\[0\]: expected a private network/,
  ],
  [
    "host bits",
    "hybrid",
    clients("10.8.0.1/24"),
    /clientCidrs\[0\]: .*host bits.*10\.8\.0\.0\/24$/,
  ],
  [
    "a CAA record that forbids its wildcard",
    "hybrid",
    zoneWith({ name: "@", type: "CAA", values: ['0 issuewild ";"'] }),
    /no certificate for \*\.home\.example\.org/,
  ],
  [
    "more domains than a certificate has",
    "hybrid",
    {
      apps: Array.from({ length: 11 }, (_, n) => ({
        ...wiki,
        name: `wiki-${n}`,
        hostname: Array.from({ length: 10 }, (__, m) => `a.d${n}-${m}.example.org`),
      })),
    },
    /^apps\[10\]\.hostname: .*at most 100 domains, got 110/,
  ],
])("refuses access: home with %s", (_, example, overrides, problem) => {
  expect(problemsOf(example, overrides)).toEqual([expect.stringMatching(problem)]);
});

it.each<[string, string, object]>([
  ["more client networks", "hybrid", clients("192.168.1.0/24", "100.64.0.0/10", "10.8.0.2/32")],
  [
    "a website, whose default site is vps",
    "hybrid",
    { apps: [{ use: "website", access: "home" }] },
  ],
  ["port 53 beside the name servers", "hybrid", { apps: [publishing(wiki, 53)] }],
  ["a port that a VPS has too", "hybrid", { apps: [publishing(wiki, 22), publishing(blog, 22)] }],
  [
    "the owner's record of its LAN address",
    "hybrid",
    zoneWith({ name: "wiki.home", type: "A", values: ["192.168.1.11"] }),
  ],
])("accepts access: home with %s", (_, example, overrides) => {
  expect(problemsOf(example, overrides)).toEqual([]);
});

it("plans the memory of the proxy and the resolver on a home worker", () => {
  const freeMiB = (access: string): number => {
    const apps = [{ ...wiki, site: "home", access, memoryMiB: 65_536 }];
    return Number(/at most (\d+) MiB at home/.exec(problemsOf("hybrid", { apps }).join())?.[1]);
  };
  const { homeProxy, coreDns } = containers;
  expect(freeMiB("public") - freeMiB("home")).toBe(homeProxy.requestMiB + coreDns.requestMiB);
});

it("covers each host name by a wildcard, but not the apex of a zone", () => {
  const names = ["b.home.example.org", "a.home.example.org", "c.example.org", "example.org"];
  expect(homeCertificateNames({ zones: [{ name: "example.org" }] }, names)).toEqual([
    "*.example.org",
    "*.home.example.org",
    "example.org",
  ]);
});

it("follows calls, also in a cycle, but not from a caller", () => {
  const needed = neededAtHome([
    { name: "db", calls: ["cache", "wiki"] },
    { name: "cache" },
    { name: "wiki", access: "home", calls: ["db"] },
    { name: "caller", calls: ["wiki"] },
  ]);
  expect([...needed]).toEqual(["wiki", "db", "cache"]);
});
