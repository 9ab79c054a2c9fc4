import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { App, type AppArgs } from "../../platform/apps/components/app";
import type { AppInput } from "../../platform/apps/section";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../base/json";
import { expandVariables } from "../support/expansion";
import { record } from "../support/record";
import { settings as settingsWith } from "../support/settings";

const podCidr = "10.200.0.0/16";

async function podOf(app: AppInput, settings?: AppArgs["settings"]): Promise<JsonObject> {
  const args = { app, settings: settings ?? settingsWith({ network: { podCidr } }) };
  const recorded = await record((opts) => new App("app", args, opts), {
    outputs: () => ({ result: "random" }),
  });
  const deployment = recorded.find(({ type }) => type.endsWith(":Deployment"));
  return objectAt(deployment?.inputs as JsonObject, "spec", "template", "spec");
}

/** Each variable as `NAME=value`. A secret has no value. */
const variablesOf = async (app: AppInput): Promise<readonly string[]> =>
  objectsAt(objectsAt(await podOf(app), "containers")[0], "env").map(
    (one) => `${textAt(one, "name")}=${textAt(one, "value")}`,
  );

it("switches off the website's cache headers", async () => {
  expect(await variablesOf({ use: "website" })).toContain("SERVER_CACHE_CONTROL_HEADERS=false");
});

describe("Gitea", () => {
  const gitea: AppInput = { use: "gitea", hostname: ["git.example.org", "code.example.org"] };

  it("has the URL of its first host name", async () => {
    expect((await variablesOf(gitea)).filter((one) => one.includes("__server__"))).toEqual([
      "GITEA__server__ROOT_URL=https://git.example.org/",
      "GITEA__server__DOMAIN=git.example.org",
      "GITEA__server__SSH_DOMAIN=git.example.org",
    ]);
  });

  it("has no installer and no registration, also without a host name", async () => {
    expect((await variablesOf({ use: "gitea" })).filter((one) => one.startsWith("GITEA"))).toEqual([
      "GITEA__security__INSTALL_LOCK=true",
      "GITEA__service__DISABLE_REGISTRATION=true",
      "GITEA__openid__ENABLE_OPENID_SIGNUP=false",
    ]);
  });

  it.each<[Partial<AppInput>, string]>([
    [{ env: { GITEA__server__DOMAIN: "own" } }, "GITEA__server__DOMAIN=own"],
    [{ env: { GITEA__SERVER__DOMAIN: "own" } }, "GITEA__SERVER__DOMAIN=own"],
    [{ secrets: { GITEA__server__DOMAIN: { generate: 16 } } }, "GITEA__server__DOMAIN="],
  ])("has only the owner's setting with %j", async (own, variable) => {
    const variables = await variablesOf({ ...gitea, ...own });
    expect(variables.filter((one) => one.includes("__DOMAIN"))).toEqual([variable]);
  });

  it("gets no variable that the image would write to a read-only app.ini", async () => {
    expect(await variablesOf({ ...gitea, files: { "/etc/gitea/app.ini": "" } })).toEqual([]);
  });
});

describe("Jellyfin", () => {
  const jellyfin: AppInput = { use: "jellyfin" };
  const entry = `<string>${podCidr}</string>`;
  const list = `<KnownProxies>${entry}</KnownProxies>`;
  const seeded = `<NetworkConfiguration>\n${list}\n</NetworkConfiguration>\n`;
  const saved = (proxies: string): string => `<?xml version="1.0" encoding="utf-8"?>
<NetworkConfiguration xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">
  <CertificatePassword>ä&amp;%s\\n$$'</CertificatePassword>
  <LocalNetworkSubnets>
    ${entry}
  </LocalNetworkSubnets>
  ${proxies}
</NetworkConfiguration>
`;
  const own = "<KnownProxies>\n    <string>192.0.2.1</string>\n  ";
  const comment = `<!-- ä\n${list} -->`;
  const windows = (text: string): string => `\uFEFF${text.replaceAll("\n", "\r\n")}`;

  let root: string;
  let directory: string;
  let pod: JsonObject;
  beforeAll(async () => {
    root = fs.mkdtempSync(path.join(tmpdir(), "jellyfin-"));
    // The awk of the image, if this machine has it.
    if (fs.existsSync("/usr/bin/mawk")) fs.symlinkSync("/usr/bin/mawk", path.join(root, "awk"));
    pod = await podOf(jellyfin);
  });
  beforeEach(() => {
    directory = path.join(fs.mkdtempSync(path.join(root, "volume-")), "config");
  });
  afterAll(() => {
    fs.rmSync(root, { recursive: true });
  });

  /** Runs the init container. Returns the files of the configuration directory. */
  function start(content?: string | Buffer, of = pod): Readonly<Record<string, string>> {
    if (content !== undefined) {
      fs.mkdirSync(directory, { recursive: true });
      fs.writeFileSync(path.join(directory, "network.xml"), content);
    }
    const command = (objectsAt(of, "initContainers")[0]?.["command"] ?? []) as readonly string[];
    const [program = "true", ...args] = command.map((one) => expandVariables(one, new Map()));
    const env = { PATH: `${root}:${process.env["PATH"]}`, JELLYFIN_CONFIG_DIR: directory };
    const { status, stderr } = spawnSync(program, args, { env, encoding: "utf8" });
    expect(status === 0 ? "" : `${status}: ${stderr}`).toBe("");
    const read = (name: string) => fs.readFileSync(path.join(directory, name), "utf8");
    return Object.fromEntries(fs.readdirSync(directory).map((name) => [name, read(name)]));
  }

  it("sets itself up with its own image and volumes, and is not ready during a migration", () => {
    const [main = {}] = objectsAt(pod, "containers");
    const { image, volumeMounts, securityContext } = main;
    const step = { image, volumeMounts, securityContext };
    expect(pod["initContainers"]).toMatchObject([step, step]);
    expect(main).toHaveProperty("readinessProbe.httpGet.path", "/Branding/Configuration");
  });

  it.each<[string, string | Buffer | undefined, string]>([
    ["a new installation", undefined, seeded],
    ["an empty file", "", seeded],
    ["the file that it has saved", saved("<KnownProxies />").trimEnd(), saved(list)],
    ["an empty list", saved("<KnownProxies></KnownProxies>"), saved(list)],
    ["no list", saved(""), saved("").replace("</Net", `${list}\n</Net`)],
    ["the owner's proxy", saved(`${own}</KnownProxies>`), saved(`${own}${entry}</KnownProxies>`)],
    ["a list in a comment", saved(`${comment}<KnownProxies/>`), saved(`${comment}${list}`)],
    ["a BOM and CRLF", windows(saved("<KnownProxies />")), windows(saved(list))],
    [
      "UTF-16",
      Buffer.from(`\uFEFF${saved("<KnownProxies />").replace("utf-8", "utf-16")}`, "utf16le"),
      saved(list),
    ],
  ])("trusts the pod network, once, and keeps all else, with %s", (_title, before, after) => {
    expect(start(before)).toEqual({ "network.xml": after });
    expect(start()).toEqual({ "network.xml": after });
  });

  it("leaves a file that has the pod network as it is", () => {
    const text = saved(`${own}  ${entry}\n  </KnownProxies>`).trimEnd();
    expect(start(text)).toEqual({ "network.xml": text });
  });

  it("replaces a truncated file, and keeps a copy", () => {
    const text = saved("").slice(0, 150);
    expect(start(text)).toEqual({ "network.xml": seeded, "network.xml.invalid": text });
  });

  it("trusts the private networks if its settings have no pod network", async () => {
    const { appBackups, apps, dns, gateway, sharedStorage, vault } = settingsWith({});
    const of = await podOf(jellyfin, { appBackups, apps, dns, gateway, sharedStorage, vault });
    expect(start(undefined, of)["network.xml"]?.match(/[\d.]+\/\d+/g)).toEqual([
      "10.0.0.0/8",
      "172.16.0.0/12",
      "192.168.0.0/16",
      "100.64.0.0/10",
    ]);
  });

  it("does not edit the owner's read-only file", async () => {
    const files = { "/config/config/network.xml": seeded };
    const { initContainers } = await podOf({ ...jellyfin, files });
    expect(initContainers).toMatchObject([
      { args: [expect.stringMatching(/^\/mnt\/\d\/config$/)] },
      { name: "installation" },
    ]);
  });
});
