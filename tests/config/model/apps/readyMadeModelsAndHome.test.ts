import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { text as textOf } from "node:stream/consumers";
import { type App, completeAppIn } from "../../../../platform/apps/model/apps";
import { run } from "../../../../base/processes";
import { features } from "../../../../platform/features";
import { recordStack } from "../../../support/featureExamples";
import { problemsWith, settingsWith } from "../../../support/plannedFeatures";
import { settingsInput } from "../../../support/settings";

const login = { provider: { issuer: "https://sso.example.net/realms/main" } };

/** The first application, with the settings of its entry. */
function resolved(apps: readonly object[], sections: object = {}): App {
  const settings = settingsWith(features, { apps, ...sections });
  const [app] = settings.apps.map((one) => completeAppIn(settings, one));
  if (app === undefined) throw new Error("no application");
  return app;
}

describe("Open WebUI", () => {
  const chat = { use: "open-webui" };

  it("gets one key of the cluster's models, and restarts when it changes", async () => {
    const { requests } = await recordStack(settingsInput({ apps: [chat] }), features);
    const own = requests.filter(({ name }) => name.includes("open-webui"));
    const ofType = (kind: string) => own.find(({ type }) => type.endsWith(kind))?.properties;
    expect(ofType(":ExternalSecret")).toMatchObject({
      spec: {
        target: { name: "inference.client" },
        data: [{ secretKey: "key", remoteRef: { key: "inference-clients", property: "default" } }],
      },
    });
    expect(ofType(":ExternalSecret")).not.toHaveProperty("spec.dataFrom");
    const deployment = JSON.stringify(ofType(":Deployment"));
    expect(deployment).toContain('"value":"https://ai.example.org/v1"');
    expect(deployment).toMatch(/"OPENAI_API_KEY"[^}]*"name":"inference.client"/);
    expect(deployment).toMatch(/reload":"[^"]*inference.client/);
  });

  it.each(["OPENAI_API_BASE_URL", "OPENAI_API_BASE_URLS"])(
    "does not send that key to the owner's %s",
    (name) => {
      const { secrets } = resolved([{ ...chat, env: { [name]: "https://api.example.net/v1" } }]);
      expect(secrets).not.toHaveProperty("OPENAI_API_KEY");
    },
  );

  it("searches with SearXNG, also behind the proxy of the login", () => {
    const apps = [chat, { use: "searxng", name: "find", hostname: "find.example.org" }];
    expect(resolved(apps, { login })).toMatchObject({
      calls: ["find"],
      env: { SEARXNG_QUERY_URL: "http://find.find:8080/search" },
    });
    expect(resolved([chat, { use: "searxng" }], { login }).env).toMatchObject({
      SEARXNG_QUERY_URL: "http://searxng.searxng:8080/search",
    });
  });
});

it("refuses a key of the models without hybrid:inference", () => {
  const apps = [{ use: "website", secrets: { KEY: { inference: "client" } } }];
  expect(problemsWith(features, { apps, inference: { hostname: undefined } })).toEqual([
    expect.stringContaining("apps[0].secrets.KEY: expected hybrid:inference"),
  ]);
});

it("refuses to publish the port behind the proxy of the login", () => {
  const apps = [
    { use: "searxng", hostname: "find.example.org", ports: [{ port: 8080, publish: true }] },
  ];
  expect(problemsWith(features, { apps, login }).join()).toContain(
    "would bypass the proxy of the login",
  );
});

describe("NUT", () => {
  it("asks for the UPS, reaches only it, and is published only to the LAN", () => {
    expect(problemsWith(features, { apps: [{ use: "nut" }] })).toEqual([
      expect.stringContaining("apps[0].env.UPS_ADDRESS: is missing"),
    ]);
    expect(resolved([{ use: "nut", env: { UPS_ADDRESS: "10.2.0.5" } }])).toMatchObject({
      egress: ["10.2.0.5:161/udp"],
      ports: [{ port: 3493, publish: false }],
    });
  });

  it("switches PeaNUT's own login off only behind the proxy", () => {
    const ups = { use: "nut", hostname: "ups.example.org", env: { UPS_ADDRESS: "10.2.0.5" } };
    const peanut = (own: object) => resolved([{ ...ups, ...own }], { login }).containers[0]?.env;
    expect(peanut({})).toHaveProperty("AUTH_DISABLED");
    expect(peanut({ login: false, access: "home" })).not.toHaveProperty("AUTH_DISABLED");
    expect(problemsWith(features, { apps: [ups] })).toEqual([
      expect.stringContaining("anyone could switch off the UPS"),
    ]);
  });
});

const scriptOf = (app: App, step: string): string =>
  app.setup?.find(({ name }) => name === step)?.script ?? "";

/** Runs a step against a server that answers each GET as given. @returns its exit code and its POST requests */
async function runStep(use: string, step: string, status: number, body: unknown) {
  const posts: unknown[] = [];
  const server = createServer((request, response) => {
    void textOf(request).then((sent) => {
      if (request.method === "POST") posts.push([request.url, JSON.parse(sent)]);
      response.writeHead(status).end(JSON.stringify(body));
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const app = resolved([{ use }]);
  const script = scriptOf(app, step).replace(
    `:${String(app.port)}/`,
    `:${(server.address() as AddressInfo).port}/`,
  );
  const env = {
    PATH: process.env["PATH"],
    ADMIN_EMAIL: "a@example.org",
    ADMIN_PASSWORD: `p"'$`,
    HYBRID_URL: "https://a.example.org",
  };
  const { code } = await run("sh", ["-ec", script], { env });
  server.close();
  return { code, posts };
}

describe.each([
  {
    use: "immich",
    step: "administrator",
    target: "/api/auth/admin-sign-up",
    state: (isInitialized: boolean) => ({ isInitialized }),
  },
  {
    use: "home-assistant",
    step: "owner",
    target: "/api/onboarding/users",
    state: (done: boolean) => [
      { step: "user", done },
      { step: "analytics", done: false },
    ],
  },
])("the setup step of $use", ({ use, step, target, state }) => {
  it("creates the administrator once, and keeps the route closed while the server fails", async () => {
    expect(await runStep(use, step, 200, state(false))).toMatchObject({
      code: 0,
      posts: [[target, { password: `p"'$` }]],
    });
    expect(await runStep(use, step, 200, state(true))).toEqual({ code: 0, posts: [] });
    expect(await runStep(use, step, 503, state(true))).toEqual({ code: 1, posts: [] });
  });
});

describe("Home Assistant", () => {
  it("starts after the whole onboarding, and reaches the LAN", async () => {
    expect(await runStep("home-assistant", "owner", 404, {})).toEqual({ code: 0, posts: [] });
    expect(resolved([{ use: "home-assistant" }]).egress).toEqual(["internet", "10.2.0.0/16"]);
  });

  it("trusts the pod network as a proxy, and keeps the owner's later settings", async () => {
    const directory = mkdtempSync(path.join(tmpdir(), "home-assistant-"));
    const file = path.join(directory, ".storage", "http");
    const script = scriptOf(resolved([{ use: "home-assistant" }]), "proxy").replaceAll(
      "/config",
      directory,
    );
    const start = async (): Promise<unknown> => {
      await run("sh", ["-ec", script], {
        env: { ...process.env, HYBRID_PROXY_CIDR: "10.244.0.0/16" },
      });
      return JSON.parse(readFileSync(file, "utf8"));
    };
    const first = await start();
    writeFileSync(file, '"changed"');
    const second = await start();
    rmSync(directory, { recursive: true });
    expect(first).toMatchObject({
      version: 1,
      data: { trusted_proxies: ["10.244.0.0/16", "127.0.0.1/32"] },
    });
    expect(second).toBe("changed");
  });
});
