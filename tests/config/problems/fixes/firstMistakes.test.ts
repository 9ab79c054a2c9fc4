import { validate } from "../../../../platform/settings/validate";
import { features } from "../../../../platform/features";
import { exampleInput } from "../../../support/examples";
import { merged } from "../../../support/settings";

/* Mistakes of a first stack file. */

const stackWith = (shape: string, sections: object) =>
  merged(exampleInput(shape), sections) as Record<string, unknown>;

/** Each problem as `<kind> <path>: <message>. <fix>`, but the warning that every cluster at home has. */
function report(shape: string, sections: object): readonly string[] {
  const { problems, warnings } = validate(stackWith(shape, sections), features);
  return [...problems, ...warnings.filter(({ path }) => path !== "dns.target")].map(
    ({ path, message, fix, isWarning }) =>
      `${isWarning ? "warning" : "error"} ${path}: ${message}. ${fix}`,
  );
}

const secret = "https://ntfy.sh/hunter2";
const smtp = { host: "smtp.example.net", from: "me@example.org" };
const gitops = { url: "https://git.example.org/me/cluster.git" };
const login = {
  hostname: "login.example.org",
  secondFactor: "admins",
  people: [
    { username: "me", email: "me@example.org", groups: ["admins", "users", 'The "admins"'] },
  ],
};
const bucket = { bucket: "backups", endpoint: "https://s3.example.net" };
const app = { name: "blog", image: "ghcr.io/me/blog:1.0.0" };
const provider = { issuer: "https://auth.example.org/realms/main" };
const ready = (...names: readonly string[]) =>
  names.map((use) => ({ use, hostname: `${use}.example.org` }));
const tenant = (keys: object) => ({ tenants: [{ name: "alice", memoryGiB: 1, ...keys }] });

it.each<[object, string]>([
  [{ smtp: { ...smtp, password: secret } }, "smtpPassword"],
  [{ gitops: { ...gitops, token: secret } }, "gitopsToken"],
  [{ login: { provider: { ...provider, clientSecret: secret } } }, "apps:login-<client>"],
  [{ sites: { vps: { token: secret } } }, "hcloudToken"],
  [{ sites: { home: { proxmox: { apiToken: secret } } } }, "proxmoxApiToken"],
  [
    { dns: { provider: { name: "cloudflare", zones: ["example.net"], token: secret } } },
    "dnsToken",
  ],
  [{ appBackups: { ...bucket, accessKeyId: secret } }, "backupAccessKeyId"],
  [{ postgres: { backup: { ...bucket, secretAccessKey: secret } } }, "backupSecretKey"],
  [{ apps: [{ ...app, site: "home", password: secret }] }, "apps:<key>"],
  [{ monitoring: { alerts: { ntfy: secret } } }, "monitoringNtfyUrl"],
  [{ monitoring: { alerts: { heartbeat: { url: secret } } } }, "monitoringHeartbeatUrl"],
  [{ monitoring: { alerts: secret } }, "monitoringNtfyUrl"],
  [
    { telemetry: { endpoint: "https://otel.example.org", authorization: secret } },
    "telemetryAuthorization",
  ],
])("the secret in %j is not shown, and the fix sets %s", (sections, key) => {
  const lines = report("hybrid", sections);
  expect(lines).toEqual([expect.stringContaining(`hybrid secret set ${key}`)]);
  expect(lines.join()).not.toContain("hunter2");
});

it.each<[object, RegExp]>([
  [{ apps: ready("harbor") }, /^error .*use the section hybrid:harbor/],
  [{ apps: ready("Grafana") }, /use the section hybrid:monitoring/],
  [{ apps: ready("authentik") }, /use the section hybrid:login/],
  [{ apps: ready("postgres") }, /add 'database: postgres'/],
  [{ apps: ready("paperless-ngx") }, /\.use' paperless$/],
  [{ apps: ready("wordpress") }, /^(?!.*attic.*attic).*attic.*replace 'use' by 'name' and 'image'/],
  [{ monitoring: true }, /set hybrid:monitoring to \{}$/],
  [{ monitoring: null }, /set hybrid:monitoring to \{}$/],
  [{ monitoring: false }, /rm --path hybrid:monitoring$/],
  [{ apps: [app] }, /^error apps\[0]\.site: is missing/],
  [{ sharedStorage: { server: "nas.lan", path: "nas:/volume1/media" } }, /path \/volume1\/media$/],
  [{ sharedStorage: { server: "nfs://nas.lan/media", path: "/media" } }, /server nas\.lan$/],
  [{ gateway: { hostnames: ["www.home.lan"] } }, /^warning .*no certificates below \.lan/],
  [tenant({ gitlab: "https://github.com/alice" }), /^warning .*a group of GitLab/],
  [{ login, ...tenant({ name: "users" }) }, /^warning tenants\[0]\.group: .*all users/],
  [tenant({ memoryGiB: 512 }), /^warning .*at most the 36 GiB.* 0\.5$/],
  [{ gitops: { ...gitops, branch: "origin/main" } }, /^warning .*gitops\.branch main$/],
  [
    { gitops, ...tenant({ git: { ...gitops, branch: "origin/a/b" } }) },
    /^warning .*git\.branch' a\/b$/,
  ],
  [{ smtp: { ...smtp, port: 587, security: "tls" } }, /^warning .*security starttls$/],
  [{ smtp: { ...smtp, port: 465, security: "starttls" } }, /^warning .*security tls$/],
  [
    {
      login: { ...login, adminGroup: 'The "admins"' },
      apps: ready("litellm", "inventree", "paperless").map((one) => ({
        ...one,
        database: { site: "home" },
      })),
    },
    /^warning login\.adminGroup: .* litellm, inventree\. /,
  ],
])("%j has one problem: %s", (sections, line) => {
  expect(report("hybrid", sections)).toEqual([expect.stringMatching(line)]);
});

it.each<object>([
  { monitoring: {} },
  { login, ...tenant({ name: "users", group: "users" }) },
  { login: { ...login, adminGroup: 'The "admins"' } },
  { smtp: { ...smtp, port: 2465, security: "tls" } },
  { gateway: { hostnames: ["www.home.lan"] }, certificates: { acme: { directory: secret } } },
])("%j has no problem", (sections) => {
  expect(report("hybrid", sections)).toEqual([]);
});

it.each([
  ["one-vps", "vps"],
  ["home", "home"],
])("an own application on the shape %s needs no site", (shape, site) => {
  const { settings } = validate(stackWith(shape, { apps: [app] }), features);
  expect(settings?.apps).toMatchObject([{ site }]);
});

it("gives two name servers with unknown nodes different ones", () => {
  const nameServers = ["a", "b"].map((node) => ({ host: `${node}.example.org`, node }));
  expect(report("hybrid", { dns: { nameServers } }).map((line) => line.slice(-5))).toEqual([
    "vps-0",
    "vps-1",
  ]);
});

describe("the memory of one VM", () => {
  const [node] = exampleInput("one-vm")["nodes"] as object[];
  const sized = (memoryMiB: number, apps: readonly object[]) =>
    report("one-vm", { nodes: [{ ...node, memoryMiB }], login, apps });

  it("fits the login, Immich and Nextcloud by default", () => {
    expect(report("one-vm", { login, apps: ready("immich", "nextcloud") })).toEqual([]);
  });

  it.each([[ready("immich")], [[{ ...app, memoryMiB: 20_000 }]]])(
    "is too small for %j, and the fix has the smallest size in whole GiB",
    (apps) => {
      const size = Number(/nodes\[0]\.memoryMiB' (\d+)$/.exec(sized(8_192, apps).join())?.[1]);
      expect([sized(size, apps).length, sized(size - 1_024, apps).length]).toEqual([0, 1]);
    },
  );

  it("is read as GiB if it is tiny, and is then the only problem", () => {
    expect(sized(8, ready("vaultwarden"))).toEqual([expect.stringMatching(/memoryMiB' 8192$/)]);
  });
});
