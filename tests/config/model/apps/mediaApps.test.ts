import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import type { AppSettings } from "../../../../platform/apps/section";
import { helpersOf } from "../../../../platform/apps/model/containers";
import { completeAppIn } from "../../../../platform/apps/model/apps";
import { validate } from "../../../../platform/settings/validate";
import { features } from "../../../../platform/features";
import { settingsInput } from "../../../support/settings";

/* The scripts of the media applications, against servers that answer as their sources do. */

const uses = ["jellyfin", "radarr", "sonarr", "prowlarr", "bazarr", "seerr", "mediamanager"];
const sharedStorage = { server: "10.2.0.2", path: "/tank/shared" };
const stackOf = (apps: readonly object[]) =>
  validate(settingsInput({ sharedStorage, apps }), features);

const { settings, problems } = stackOf([
  ...uses.map((use) => ({
    use,
    hostname: `${use}.example.org`,
    access: "home",
    gpu: use === "jellyfin",
  })),
  { use: "qbittorrent", name: "torrents", env: { SOCKS5_HOST: "Proxy.example.net" } },
]);

function appOf(use: AppSettings["use"]) {
  const app = settings?.apps.find((one) => one.use === use);
  if (settings === undefined || app === undefined) throw new Error(JSON.stringify(problems));
  return completeAppIn(settings, app);
}

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "scripts-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

/** An answer by method and path: a status, or a body. Others get 404. */
type Answers = Readonly<Record<string, number | object>>;

/** Runs the script of a step or container once. @returns whether it succeeded, and its requests other than GET */
async function run(use: AppSettings["use"], name: string, answers: Answers = {}) {
  const sent: [string, unknown][] = [];
  const keys = new Set<unknown>();
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const line = `${request.method} ${request.url}`;
      keys.add(request.headers["x-api-key"] ?? request.headers.authorization);
      if (request.method !== "GET")
        sent.push([line, body.startsWith("{") ? JSON.parse(body) : body]);
      const answer = answers[line] ?? 404;
      if (typeof answer === "number") response.writeHead(answer).end();
      else response.end(JSON.stringify(answer));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const app = appOf(use);
  const container = helpersOf(app).find((one) => one.name === name);
  const script = (container?.script ?? container?.command?.at(-1) ?? "")
    .replaceAll(/127\.0\.0\.1:\d+/g, `127.0.0.1:${port}`)
    .replaceAll(/"\w+\.\w+",\d+,/g, (address) =>
      use === "seerr" ? `"127.0.0.1",${port},` : address,
    )
    .replaceAll("/config/config", directory)
    .replaceAll("/media", directory);
  const secrets = Object.keys({ ...app.secrets, ...container?.secrets }).map(
    (one) => [one, `<${one}>`] as const,
  );
  const env = {
    PATH: `${directory}:${process.env["PATH"]}`,
    JELLYFIN_DATA_DIR: directory,
    ...(app.env as Record<string, string>),
    ...Object.fromEntries(secrets),
  };
  const [code] = (await once(execFile("sh", ["-ec", script], { env }), "close")) as [number];
  server.close();
  return { isDone: code === 0, sent: Object.fromEntries(sent), keys: [...keys] };
}

const schemaOf = (implementation: string, ...names: readonly string[]) => ({
  implementation,
  fields: [...names.map((name) => ({ name })), { name: "other", value: "kept" }],
});
const fieldsOf = (values: object) => [
  ...Object.entries(values).map(([name, value]: [string, unknown]) => ({ name, value })),
  { name: "other", value: "kept" },
];

describe("Radarr", () => {
  const fresh = {
    "GET /api/v3/config/host": { id: 1, username: "" },
    "PUT /api/v3/config/host/1": 202,
    "GET /api/v3/rootfolder": [],
    "POST /api/v3/rootfolder": 201,
    "GET /api/v3/downloadclient": [{ implementation: "Sabnzbd" }],
    "GET /api/v3/downloadclient/schema": [
      schemaOf("Deluge"),
      schemaOf("QBittorrent", "host", "port", "username", "password"),
    ],
    "POST /api/v3/downloadclient?forceSave=true": 201,
  };

  it("gets its password, its library and qBittorrent", async () => {
    const password = "<ADMIN_PASSWORD>";
    const fields = fieldsOf({
      host: "torrents.torrents",
      port: 8080,
      username: "admin",
      password: "<QBITTORRENT_KEY>",
    });
    expect(await run("radarr", "connect", fresh)).toEqual({
      isDone: true,
      keys: ["<RADARR__AUTH__APIKEY>"],
      sent: {
        "PUT /api/v3/config/host/1": {
          id: 1,
          username: "admin",
          password,
          passwordConfirmation: password,
        },
        "POST /api/v3/rootfolder": { path: `${directory}/movies` },
        "POST /api/v3/downloadclient?forceSave=true": {
          implementation: "QBittorrent",
          name: "QBittorrent",
          enable: true,
          fields,
        },
      },
    });
    expect(appOf("radarr").calls).toEqual(["torrents", "prowlarr"]);
  });

  it("keeps what its owner has set", async () => {
    const answers = {
      "GET /api/v3/config/host": { username: "me" },
      "GET /api/v3/rootfolder": [{ path: "/films" }],
      "GET /api/v3/downloadclient": [{ implementation: "QBittorrent" }],
    };
    const { isDone, sent } = await run("radarr", "connect", answers);
    expect([isDone, sent]).toEqual([true, {}]);
  });

  it.each(Object.keys(fresh))("tries again if %s fails", async (line) => {
    expect((await run("radarr", "connect", { ...fresh, [line]: 500 })).isDone).toBe(false);
  });
});

it("Prowlarr gets the applications that it lacks", async () => {
  const { isDone, sent } = await run("prowlarr", "connect", {
    "GET /api/v1/config/host": { username: "me" },
    "GET /api/v1/applications": [{ implementation: "Radarr" }],
    "GET /api/v1/applications/schema": [schemaOf("Sonarr", "prowlarrUrl", "baseUrl", "apiKey")],
    "POST /api/v1/applications?forceSave=true": 201,
  });
  const urls = {
    prowlarrUrl: "http://prowlarr.prowlarr:9696",
    baseUrl: "http://sonarr.sonarr:8989",
  };
  expect([isDone, ...Object.values(sent)]).toMatchObject([
    true,
    { fields: fieldsOf({ ...urls, apiKey: "<SONARR_KEY>" }) },
  ]);
});

describe("Jellyfin", () => {
  it.each([
    [200, 204, true, ["User", "Complete"]],
    [200, 500, false, ["User"]],
    [401, 204, true, []],
    [503, 204, false, []],
  ])("whose wizard answers %i, and %i to a new user", async (status, toUser, isDone, paths) => {
    const answers = {
      "GET /Startup/User": status,
      "POST /Startup/User": toUser,
      "POST /Startup/Complete": 204,
    };
    await run("jellyfin", "installation");
    const result = await run("jellyfin", "administrator", answers);
    expect([result.isDone, Object.keys(result.sent)]).toEqual([
      isDone,
      paths.map((one) => `POST /Startup/${one}`),
    ]);
    // Only an unfinished step runs again.
    const again = await run("jellyfin", "administrator", answers);
    expect(again.keys.length > 0).toBe(!isDone);
  });

  it("with a database gets no request, and does not wait for one", async () => {
    mkdirSync(path.join(directory, "data"));
    writeFileSync(path.join(directory, "data", "jellyfin.db"), "");
    expect((await run("jellyfin", "installation")).isDone).toBe(true);
    const result = await run("jellyfin", "administrator", { "GET /Startup/User": 200 });
    expect(result).toEqual({ isDone: true, sent: {}, keys: [] });
  });

  it.each([
    ["", "nvenc"],
    ["none", "nvenc"],
    ["vaapi", "vaapi"],
  ])("with the GPU turns '%s' into '%s'", async (before, after) => {
    const file = path.join(directory, "encoding.xml");
    const xml = (type: string) =>
      `<EncodingOptions><HardwareAccelerationType>${type}</HardwareAccelerationType></EncodingOptions>\n`;
    if (before !== "") writeFileSync(file, xml(before));
    await run("jellyfin", "transcoding");
    expect(readFileSync(file, "utf8")).toBe(xml(after));
  });
});

describe("Seerr", () => {
  const fresh = {
    "GET /api/v1/settings/public": { mediaServerType: 4 },
    "POST /api/v1/settings/initialize": {},
  };

  it("stays closed until Jellyfin's administrator has logged in", async () => {
    expect(
      (await run("seerr", "administrator", { ...fresh, "POST /api/v1/auth/jellyfin": 401 })).isDone,
    ).toBe(false);
    expect(
      await run("seerr", "administrator", { ...fresh, "POST /api/v1/auth/jellyfin": {} }),
    ).toMatchObject({
      isDone: true,
      sent: {
        "POST /api/v1/auth/jellyfin": {
          hostname: "jellyfin.jellyfin",
          port: 80,
          password: "<JELLYFIN_PASSWORD>",
        },
      },
    });
  });

  it("gets the applications that it lacks", async () => {
    const { isDone, sent } = await run("seerr", "connect", {
      "GET /api/v1/settings/radarr": [],
      "GET /api/v1/settings/sonarr": [{}],
      "GET /api/v3/qualityprofile": [
        { id: 1, name: "Any" },
        { id: 4, name: "HD-1080p" },
      ],
      "GET /api/v3/rootfolder": [{ path: "/films" }],
      "POST /api/v1/settings/radarr": {},
    });
    expect([isDone, ...Object.values(sent)]).toMatchObject([
      true,
      { apiKey: "<RADARR_KEY>", activeProfileId: 4, activeDirectory: "/films" },
    ]);
  });
});

it.each([
  [{ access_token: "a.b" }, true, { password: "<ADMIN_PASSWORD>" }],
  [400, true, undefined],
  [500, false, undefined],
])("MediaManager answers %j to its known password", async (answer, isDone, change) => {
  // Stands for the command that reads the first of `admin_emails`.
  writeFileSync(path.join(directory, "uv"), "#!/bin/sh\necho me+a@example.org", { mode: 0o755 });
  const answers = {
    "GET /api/v1/health": 200,
    "POST /api/v1/auth/jwt/login": answer,
    "PATCH /api/v1/users/me": typeof answer === "number" ? 401 : 200,
  };
  const result = await run("mediamanager", "password", answers);
  const accepted = result.keys.includes("Bearer a.b")
    ? result.sent["PATCH /api/v1/users/me"]
    : undefined;
  expect([result.isDone, accepted]).toEqual([isDone, change]);
  expect(result.sent["POST /api/v1/auth/jwt/login"]).toMatch(/^username=me%2Ba%40example.org&/i);
});

it("qBittorrent reaches only its proxy, and needs a decision without one", () => {
  expect(appOf("qbittorrent").egress).toEqual(["proxy.example.net"]);
  expect(stackOf([{ use: "qbittorrent" }]).problems).toMatchObject([{ path: "apps[0].vpn" }]);
  expect(stackOf([{ use: "qbittorrent", egress: "internet" }]).problems).toEqual([]);
});
