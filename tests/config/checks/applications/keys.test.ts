import { validate } from "../../../../platform/settings/validate";
import { prodNodes, settingsInput } from "../../../support/settings";

const app = { name: "a", image: "a:1", site: "home", user: 1_000 };
const db = {
  name: "db",
  image: "mariadb:11.8",
  site: "home",
  port: 8080,
  ports: [3306],
  scratch: ["/var/lib/mysql"],
  secrets: {
    MARIADB_ROOT_PASSWORD: { generate: 32 },
    MARIADB_PASSWORD: { generate: 32 },
    TOKEN: { vault: "token" },
  },
};
const sites = { home: { proxmox: { moreVolumeDatastores: { bulk: "tank" } } } };

function problemsOf(keys: object, more: object = {}) {
  const result = validate(settingsInput({ sites, ...more, apps: [{ ...app, ...keys }, db] }));
  return [...result.problems, ...result.warnings].map(({ path, message, fix, isWarning }) => ({
    text: `${path.replace("apps[0].", "")}: ${message}. Fix: ${fix}`,
    isWarning: isWarning === true,
  }));
}

/** The faulty keys, a pattern for the one message, and the keys after its fix. */
type Case = readonly [faulty: object, message: RegExp, corrected: object];

function expectMended([faulty, message, corrected]: Case, isWarning: boolean): void {
  expect(problemsOf(faulty)).toEqual([
    { text: expect.stringMatching(message) as string, isWarning },
  ]);
  expect(problemsOf({ ...faulty, ...corrected })).toEqual([]);
}

const one = (keys: object) => ({ containers: [{ name: "b", ...keys }] });
const step = (keys: object) => ({ setup: [{ name: "b", ...keys }] });
const secret = (source: object) => ({ secrets: { A: source } });
const data = { volumes: { "/data": 1 } };
const vpn = { provider: "protonvpn" };
const range = (port: number, to: number, publish?: number | true) => ({
  ports: [{ port, to, publish }],
});

// prettier-ignore
it.each<Case>([
  [secret({ app: "x", secret: "A" }), /secrets.A: .*got "x".*choose from a, db/, secret({ app: "db", secret: "MARIADB_PASSWORD" })],
  [secret({ app: "db", secret: "TOKEN" }), /got "TOKEN".*choose from MARIADB_ROOT/, secret({ app: "db", secret: "MARIADB_PASSWORD" })],
  [secret({ bcrypt: "B" }), /generated secret.*B: {generate: 32}/, { secrets: { A: { bcrypt: "B" }, B: { generate: 32 } } }],
  [{ ...secret({ generate: 16 }), ...one(secret({ generate: 32 })) }, /^containers\[0\].secrets.A: expected the length 16/, secret({ generate: 32 })],
  [one(secret({ vault: "a/b" })), /only its own entry/, one(secret({ vault: "b" }))],
  [one({ env: { A: 1 }, ...secret({ generate: 16 }) }), /^containers\[0\].env: .*remove A/, one({})],
  [one({ user: 0 }), /podSecurity: baseline/, { podSecurity: "baseline" }],
  [{ capabilities: ["cap_chown"] }, /got CHOWN.*podSecurity: baseline/, { podSecurity: "baseline" }],
  [{ podSecurity: "baseline", ...one({ capabilities: ["NET_RAW"] }) }, /podSecurity: privileged/, { podSecurity: "privileged" }],
  [one({ health: "/" }), /add 'port'/, one({ health: "/", port: 81 })],
  [one({ memoryLimitMiB: 32 }), /to 128/, one({ memoryLimitMiB: 128 })],
  [one({ mounts: ["/data"] }), /got "\/data".*add it to 'volumes'/, data],
  [{ ...data, mounts: { "/a": "/data/../b" } }, /without '..'/, { mounts: { "/a": "/data/b" } }],
  [{ ...data, mounts: { "/proc": "/data" } }, /^mounts: .*kernel/, { mounts: { "/a": "/data" } }],
  [{ ...data, scratch: ["/data"] }, /^scratch: .*also a volume/, { scratch: ["/tmp"] }],
  [{ files: { "/a": "" }, templates: { "/a": "" } }, /^templates: .*also a file/, { files: {} }],
  [{ templates: { "/a": "a".repeat(300_000) } }, /at most 258048 bytes/, { templates: {} }],
  [{ shmMiB: 64, scratch: ["/dev/shm"] }, /shared memory/, { scratch: [] }],
  [step({}), /add 'script' or 'command'/, step({ script: "true" })],
  [step({ script: "true", args: ["a"] }), /got both/, step({ args: ["a"] })],
  [step({ when: "beforeRoute", command: ["a"] }), /as 'script'/, step({ when: "beforeRoute", script: "a" })],
  [{ schedule: "0 3 * * *", ...step({ when: "beforeRoute", script: "a" }) }, /a job has no route/, step({ script: "a" })],
  [{ ...one({}), ...step({ script: "a" }) }, /^setup: .*rename the container/, { containers: [] }],
  [{ cache: "valkey", ...one({ name: "valkey" }) }, /rename the container/, one({})],
  [{ cacheMiB: 512 }, /add 'cache: valkey'/, { cache: "valkey" }],
  [{ ...data, cache: "valkey", cacheDirectory: "/queue" }, /^cacheDirectory: .*one of 'volumes'/, { cacheDirectory: "/data/queue" }],
  [{ cache: "valkey", ports: [6379] }, /both need that port/, { ports: [] }],
  [{ port: 81, ports: [{ port: 81, publish: true }] }, /no published HTTP port/, { ports: [81] }],
  [{ port: 80, healthHost: "a.example.org" }, /add 'health'/, { health: "/" }],
  [{ port: 80, health: "/", healthHost: true }, /healthHost: localhost/, { healthHost: "localhost" }],
  [range(2000, 1000), /from 2000 to 2999, got 1000/, range(2000, 2999)],
  [range(2000, 2100, 65500), /at most 65435/, range(2000, 2100, 65435)],
  [range(6000, 6500, true), /6443\/tcp.*Kubernetes API/, range(6000, 6400, true)],
  [{ ports: ["2000-2100", "2050-2150"] }, /2050\/tcp twice/, { ports: ["2000-2100", "2050-2150/udp"] }],
  [{ port: 80, grpcPort: 81 }, /^grpcPort: .*got 81/, { grpcPort: 80 }],
  [{ port: 80, hostname: "a.example.org", grpcPort: 81 }, /^grpcPort: .*got 81/, { routes: { "/a.B": 81 } }],
  [{ routes: { "/a": 81 } }, /add 'port'/, { port: 80 }],
  [{ port: 80, routes: { "/a": 81, "/a/": 82 } }, /"\/a" twice/, { routes: { "/a/": 82 } }],
  [{ datastores: { "/data": "bulk" } }, /paths of 'volumes'/, data],
  [{ ...data, datastores: { "/data": "tank" } }, /choose from bulk/, { datastores: { "/data": "bulk" } }],
  [{ ...data, site: "vps", datastores: { "/data": "bulk" } }, /site: home/, { site: "home" }],
  [{ devices: ["/dev/ttyUSB0"] }, /podSecurity: privileged/, { podSecurity: "privileged" }],
  [{ site: "vps", podSecurity: "privileged", devices: ["/dev/kvm"] }, /^node: .*talos-vps-cp-0, talos-vps-cp-1/, { node: "talos-vps-cp-1" }],
  [{ node: "talos-pve-gpu-0" }, /choose from talos-pve-worker-0/, { gpu: true }],
  [{ gpu: true, site: "vps" }, /site: home/, { site: "home" }],
  [{ gpu: true, access: "home", ...range(2000, 2000, true) }, /remove 'publish'/, { ports: [] }],
  [{ gpu: true, memoryMiB: 32_000 }, /^nodes\[4\].memoryMiB: .*hybrid:apps\[0\] 32000/, { memoryMiB: 10_000 }],
  [{ vpn: { provider: "pia" } }, /provider with WireGuard/, { vpn: { provider: "pia", port: 1197, env: { VPN_TYPE: "openvpn" } } }],
  [{ vpn: { provider: "pia", env: { VPN_TYPE: "openvpn" } } }, /^vpn.port: is missing/, { vpn }],
  [{ vpn: { provider: "mullvad" } }, /WIREGUARD_ADDRESSES: is missing/, { vpn: { provider: "mullvad", env: { WIREGUARD_ADDRESSES: "10.64.0.2/32" } } }],
  [one({ image: "qmcgaw/gluetun:v3.41.1" }), /reaches the internet without it.*by 'vpn'/, { containers: [], vpn }],
  [{ image: "qmcgaw/gluetun:v3.41.1", capabilities: ["NET_ADMIN"], podSecurity: "privileged", ...one({ image: "me/b:1.0.0" }) }, /^containers: .*before this VPN/, { image: "me/a:1.0.0", containers: [], vpn }],
  [{ podSecurity: "privileged", ...one({ image: "ghcr.io/bubuntux/nordlynx:1.0.0", capabilities: ["NET_ADMIN"] }) }, /before this VPN container has started/, { containers: [], vpn }],
  [{ vpn, egress: "none" }, /no policy sees into the tunnel/, { egress: ["internet"] }],
  [{ vpn, ...range(2000, 2000, true) }, /bypass the tunnel/, { ports: [] }],
])("%# is refused, and valid after its fix", (...parts) => {
  expectMended(parts, false);
});

const calls = ["db"];
const postgres = { image: "postgres:17.5", volumes: { "/var/lib/postgresql/data": 1 } };
const inner = { image: "mariadb:11.8", secrets: { MARIADB_PASSWORD: { generate: 32 } } };
const generated = { secrets: { DB_PASSWORD: { generate: 32 } } };

// prettier-ignore
it.each<Case>([
  [postgres, /lost\+found.*PGDATA: \/var\/lib\/postgresql\/data\/pgdata/, { env: { PGDATA: "/var/lib/postgresql/data/pgdata" } }],
  [{ calls, ...generated }, /{app: db, secret: MARIADB_PASSWORD}/, { secrets: { DB_PASSWORD: { app: "db", secret: "MARIADB_PASSWORD" } } }],
  [{ ...generated, scratch: ["/var/lib/mysql"], ...one(inner) }, /MARIADB_PASSWORD: \$\(DB_PASSWORD\)/, one({ ...inner, secrets: {}, env: { MARIADB_PASSWORD: "$(DB_PASSWORD)" } })],
  [{ env: { DB_HOST: "db" } }, /use db.db, and add db to 'calls'/, { calls, env: { DB_HOST: "db.db" } }],
  [{ calls, env: { DSN: "mysql://a:$(B)@db:3306/db", NAME: "db" } }, /^env.DSN: .*use db.db at/, { env: { DSN: "mysql://a:$(B)@db.db:3306/db" } }],
  [{ env: { URL: "http://db.db/a" } }, /network policy blocks db.db/, { calls }],
  [{ calls, env: { URL: "http://db.db:8080" } }, /db.db without :8080/, { env: { URL: "http://db.db" } }],
  [{ env: { URL: "redis://b:6379" }, ...one({}) }, /use 127.0.0.1/, { env: { URL: "redis://127.0.0.1:6379" } }],
  [{ port: 5432 }, /as port 80 of a.a.*ports: \[5432\]/, { port: undefined, ports: [5432] }],
  [{ ...data, ...one({ image: "redis:7.4" }) }, /also mounts \/data.*mounts: \[\]/, one({ image: "redis:7.4", mounts: [] })],
  [{ egress: ["vpn.example.net:1194/udp"], ...one({ image: "qmcgaw/gluetun:v3.41.1" }) }, /exits without NET_ADMIN/, { containers: [] }],
  [one({ image: "ghcr.io/wg-easy/wg-easy:15.1.0" }), /exits without NET_ADMIN/, { containers: [] }],
  [{ port: 80, hostname: "a.example.org", health: "/", env: { ALLOWED_HOSTS: "a.example.org" } }, /healthHost: true/, { healthHost: true }],
  [{ image: "lscr.io/linuxserver/sonarr:4.0.15" }, /user: 0.*baseline.*PUID: 1000/, { user: 0, podSecurity: "baseline" }],
  [{ env: { ES_JAVA_OPTS: "-Xms1g -Xmx1g" } }, /heap of 1024 MiB, got 512.*to 1536/, { memoryLimitMiB: 1_536 }],
  [{ args: ["--max-old-space-size=512"] }, /heap of 512 MiB/, { memoryLimitMiB: 768 }],
  [{ image: "itzg/minecraft-server:2026.8.1" }, /heap of 1024 MiB/, { memoryLimitMiB: 1_536 }],
  [{ shmMiB: 1_024 }, /counts against it.*to 1536/, { memoryLimitMiB: 1_536 }],
  [{ cache: "valkey", replicas: 2 }, /its own cache/, { replicas: 1 }],
  [{ env: { A: "$(B)", B: "$(A)" } }, /^env.B: .*depends on itself/, { env: { A: "$(B)", B: "b" } }],
  [{ env: { A: "$(HYBRID_HOST)" } }, /choose from HYBRID_URL, HYBRID_HOSTNAME/, { env: { A: "$(HYBRID_HOSTNAME)" } }],
  [{ templates: { "/a": "$(date) $(B|json)" } }, /'\$\(B\)' stays in \/a/, { env: { B: "b" } }],
  [{ files: { "/a": "$(HYBRID_URL)" } }, /move \/a to 'templates'/, { files: {}, templates: { "/a": "$(HYBRID_URL)" } }],
])("%# gets a warning, and none after its fix", (...parts) => {
  expectMended(parts, true);
});

it("refuses 'gpu' in a cluster without one", () => {
  const nodes = Object.values(prodNodes).slice(0, 4);
  expect(problemsOf({ gpu: true }, { nodes, inference: undefined })).toMatchObject([
    { text: expect.stringContaining("no node has a GPU") as string },
  ]);
});
