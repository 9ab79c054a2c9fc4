import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { registryMirrors } from "../../../../components/talosNode/machineConfig/registries";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { deriveText } from "../../../../base/secrets/derive";
import { toStrings } from "../../../../base/values";
import { nodeMirrors } from "../../../../config/model/nodes/mirrors";
import type { Settings } from "../../../../config/sections/settings";
import { validate } from "../../../settings/validate";
import { packViolations } from "../../../../tests/features/packViolations";
import { exampleInput } from "../../../../tests/support/examples";
import { recordStack } from "../../../../tests/support/featureExamples";
import type { Request } from "../../../../tests/support/recordProgram";
import { login } from "../../login";
import { postgres } from "../../postgres";
import { harbor } from "..";
import { harborChart, imageTag } from "../chart";
import { proxyScript } from "../mirror";

const features = { harbor, login, postgres };
const hostname = "harbor.example.org";

const sectionsWith = (own: object = {}, more: object = {}, example = "hybrid") => ({
  ...exampleInput(example),
  harbor: { hostname, ...own },
  ...more,
});

function settingsWith(...args: Parameters<typeof sectionsWith>): Settings {
  const { settings, problems } = validate(sectionsWith(...args), features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

const valuesOf = ({ features: planned = [] }: Settings) =>
  planned.find(({ key }) => key === "harbor")?.plan.releases?.[0]?.values as JsonObject;

const named = (requests: readonly Request[], name: string): readonly JsonObject[] =>
  requests.map((one) => one.properties).filter((one) => textAt(one, "metadata", "name") === name);

it("gives the nodes its proxy projects after their own mirrors, and before the upstream", () => {
  const own = { registryMirrors: { "ghcr.io": ["https://mirror.example.org"] } };
  const documents = registryMirrors(nodeMirrors(settingsWith({}, own)));
  expect(documents.find(({ name }) => name === "ghcr.io")?.endpoints).toEqual([
    { url: "https://mirror.example.org" },
    { url: "http://127.0.0.1:30055/v2/ghcr-io", overridePath: true },
    { url: "https://ghcr.io" },
  ]);
});

it.each([
  ["hybrid", {}, "harbor-db-rw", "proxmox"],
  ["hybrid", { site: "vps" }, "postgres-rw", "hcloud-volumes"],
  ["vps", {}, "postgres-rw", "hcloud-volumes"],
])(
  "has its database and volume at its site in the example %s with %j",
  (example, own, host, storageClass) => {
    expect(valuesOf(settingsWith(own, {}, example))).toMatchObject({
      database: { external: { host: `${host}.databases.svc` } },
      persistence: { persistentVolumeClaim: { registry: { storageClass } } },
    });
  },
);

it("gives each of its containers the same release, and the cache the image of Valkey", () => {
  const values = valuesOf(settingsWith({ scanner: true }));
  const images = harborChart.workloads
    .flatMap(({ containers }) => containers)
    .map(({ resources = "" }) => resources.replace(/resources$/, "image").split("."));
  expect(images.map((keys) => textAt(values, ...keys, "tag"))).toEqual(Array(8).fill(imageTag));
  expect(textAt(values, "redis", "internal", "image", "repository")).toMatch(/valkey-photon$/);
});

it("keeps no list of blobs, which would outlive a restore", () => {
  expect(objectsAt(valuesOf(settingsWith()), "registry", "registry", "extraEnvVars")).toEqual([
    { name: "REGISTRY_STORAGE_CACHE_LAYERINFO", value: "none" },
  ]);
});

it("has a mirror that gives up on a silent Harbor", () => {
  expect(proxyScript).toContain("proxy_read_timeout 10s;");
});

describe("the key harbor/services", () => {
  const released = {
    HARBOR_ADMIN_PASSWORD: "XmkR3CLzgJtkhxyn1rxdPFvRbegF37AM",
    secretKey: "Mr60Wn2SaJIMjNs4",
    secret: "g7V6vxiSS2W4gqce",
    JOBSERVICE_SECRET: "Gj5a6uERZNH2XUIO",
  };
  const seed = Buffer.alloc(32, "bytes").toString("base64");
  const text = deriveText(seed, "harbor", "services", 2, 32);

  it.each([
    [1, "keeps the released values", {}],
    [2, "changes two secrets", { secret: text.slice(0, 16), JOBSERVICE_SECRET: text.slice(16) }],
  ])("with the number %i %s, and marks their pods", async (number, _title, changed) => {
    const more = { keyNumbers: { "harbor/services": number } };
    const { requests, printed } = await recordStack(sectionsWith({}, more), features);
    expect(objectAt(named(requests, "harbor-generated")[0], "stringData", "value")).toMatchObject({
      ...released,
      ...changed,
    });
    const annotations = { "hybrid.cluster/key-number": String(number) };
    const pods = { podAnnotations: annotations };
    expect(valuesOf(settingsWith({}, more))).toMatchObject({
      core: pods,
      jobservice: pods,
      registry: pods,
    });
    expect(
      named(requests, "harbor-mirror").map((one) =>
        objectAt(one, "spec", "template", "metadata", "annotations"),
      ),
    ).toContainEqual(annotations);
    expect(printed).not.toContain("rotates nothing");
  });
});

it("rejects a site without nodes", () => {
  const { problems } = validate(sectionsWith({ site: "home" }, {}, "vps"), features);
  expect(problems.map(({ path }) => path)).toEqual(["harbor.site"]);
});

describe("with the login", () => {
  const restrictedClients = ["harbor", "app-paperless", "app-vaultwarden"];
  const more = {
    login: {
      provider: { issuer: "https://sso.example.net/realms/main", restrictedClients },
      adminGroup: "admins",
    },
  };

  it("uses OIDC, and otherwise its own accounts", () => {
    const [, variable] = objectsAt(valuesOf(settingsWith({}, more)), "core", "extraEnvVars");
    expect(JSON.parse(textAt(variable, "value"))).toMatchObject({
      auth_mode: "oidc_auth",
      oidc_client_secret: "$(CLIENT_SECRET)",
      oidc_admin_group: "admins",
      oidc_scope: expect.stringContaining("offline_access") as string,
    });
    expect(valuesOf(settingsWith())).not.toHaveProperty("core.extraEnvVars");
  });

  it("gets its three Secrets, with the client secret escaped for JSON, and passes the pack", async () => {
    const apps = ["paperless", "vaultwarden"].map((use) => ({
      use,
      hostname: `${use}.example.org`,
    }));
    const sections = sectionsWith({ scanner: true }, { ...more, apps });
    const [raw, escaped] = [String.raw`a"client\secret`, String.raw`a\"client\\secret`];
    const { requests } = await recordStack(sections, features, undefined, {
      "apps:login-harbor": raw,
      "apps:login-app-paperless": raw,
      "apps:login-app-vaultwarden": raw,
      "apps:login-vault": "another-client-secret",
    });
    const secrets = requests.filter(
      ({ type, kind, properties }) =>
        kind === "inputs" &&
        type.endsWith(":Secret") &&
        textAt(properties, "metadata", "namespace") === "harbor",
    );
    expect(secrets.map(({ properties }) => textAt(properties, "metadata", "name"))).toEqual(
      expect.arrayContaining(["database-credentials", "harbor-generated", "login-harbor"]),
    );
    const stored = ["harbor", "app-paperless", "app-vaultwarden"].map((client) =>
      textAt(named(requests, `login-${client}`)[0], "stringData", "value", "client-secret"),
    );
    expect(stored).toEqual([escaped, escaped, raw]);
    expect(await packViolations(sections, requests)).toEqual([]);
  });
});

describe("without the login", () => {
  const provider = { issuer: "https://sso.example.net/realms/main", restrictedClients: ["harbor"] };
  const withLogin = () => valuesOf(settingsWith({}, { login: { provider } }));
  const [initdb] = globSync("/usr/lib/postgresql/*/bin/initdb");

  /** Runs the init container against a new server, before and after Harbor has stored these settings. */
  function keysAfter(stored: JsonObject): readonly string[] {
    const [container] = objectsAt(valuesOf(settingsWith()), "core", "initContainers");
    const user =
      process.getuid?.() === 0 ? "setpriv --reuid 65534 --regid 65534 --clear-groups" : "";
    const programs = `${user} ${path.dirname(initdb ?? "")}`;
    const script = `chmod 777 .
export PGHOST="$PWD" PGUSER=harbor PGDATABASE=postgres
${programs}/initdb --no-sync --auth trust --username harbor data >/dev/null
${programs}/pg_ctl start --silent --pgdata data --log log --options "-h '' -k $PWD"
trap '${programs}/pg_ctl stop --silent --pgdata data --mode immediate' EXIT
"$@" >/dev/null
psql -qc "CREATE TABLE properties AS SELECT key k, value v FROM json_each_text('$STORED')"
"$@" >/dev/null
psql -Atc 'SELECT k FROM properties ORDER BY k'`;
    const cwd = mkdtempSync(path.join(tmpdir(), "harbor-"));
    const env = { PATH: process.env["PATH"], STORED: JSON.stringify(stored) };
    try {
      const args = ["-ec", script, "sh", ...toStrings(container?.["command"])];
      return execFileSync("/bin/sh", args, { cwd, env, encoding: "utf8" }).trim().split("\n");
    } finally {
      rmSync(cwd, { recursive: true });
    }
  }

  (initdb === undefined ? it.skip : it)(
    "deletes the settings of the login, and keeps one that the owner has set up",
    () => {
      const variable = objectsAt(withLogin(), "core", "extraEnvVars").at(-1);
      const stored = JSON.parse(textAt(variable, "value")) as JsonObject;
      expect(keysAfter(stored)).toEqual(["auth_mode", "project_creation_restriction"]);
      expect(keysAfter({ ...stored, oidc_name: "Keycloak" })).toContain("oidc_endpoint");
      expect(objectsAt(withLogin(), "core", "initContainers")).toEqual([]);
    },
  );
});
