import { readyMadeEntries } from "../../../readyMade/entries";
import { completeAppIn } from "../../../apps/model/apps";
import { app, login, problemsOf, settingsWith, sleeper } from "./stack";

const refusal = /^apps\[0\]\.scaleToZero: expected false, got true; .* cannot sleep, because /;

describe("scaleToZero", () => {
  it.each([
    ["volumes", { volumes: { "/data": 1 } }],
    ["ports", { ports: [{ port: 22 }] }],
    ["schedule", { schedule: "0 * * * *", port: undefined, hostname: undefined }],
    ["grpcPort", { port: 8080, grpcPort: 8080 }],
    ["routes", { routes: { "/static": 8081 } }],
    ["access: home", { access: "home" }],
    ["cache", { cache: "valkey" }],
    ["sidecar: true", { containers: [{ name: "db", sidecar: true }] }],
    ["when: beforeRoute", { setup: [{ name: "first", when: "beforeRoute", script: "true" }] }],
  ])("is refused with %s, and names the reason", (key, more) => {
    expect(problemsOf({ apps: [sleeper(more)] })).toContainEqual(
      expect.stringMatching(new RegExp(`${refusal.source}it has '${key}': \\w`)),
    );
  });

  it.each([
    ["port", { port: undefined, hostname: undefined }],
    ["port", { port: 9090 }],
    ["metrics", { metrics: { port: 9091 } }],
    ["env", { env: { PORT: 3000 } }],
    ["env", { env: { K_SERVICE: "api" } }],
    ["containers[0].name", { containers: [{ name: "queue-proxy" }] }],
  ])("reports a %s that Knative would reject", (key, more) => {
    const paths = problemsOf({ apps: [sleeper(more)] }).map((line) => line.split(":")[0]);
    expect(paths).toEqual([`apps[0].${key}`]);
  });

  it("accepts PORT with the value that Knative sets", () => {
    expect(problemsOf({ apps: [sleeper({ env: { PORT: "8080" } })] })).toEqual([]);
  });

  it("reports a caller that uses the full name of its Service", () => {
    const caller = app("web", { calls: ["api"], env: { API: "http://api.api.svc.cluster.local" } });
    expect(problemsOf({ apps: [sleeper(), caller] })).toEqual([
      expect.stringMatching(/^apps\[1\]\.env: expected the address api\.api,/),
    ]);
    const containers = [{ name: "worker", env: { API: "http://api.api.svc" } }];
    expect(problemsOf({ apps: [sleeper(), app("web", { calls: ["api"], containers })] })).toEqual([
      expect.stringMatching(/^apps\[1\]\.containers: expected the address api\.api,/),
    ]);
  });

  it("leaves no application a namespace of Knative", () => {
    expect(problemsOf({ apps: [sleeper(), app("knative-serving")] })).toEqual([
      expect.stringMatching(/^apps\[1\]\.name: /),
    ]);
  });

  it("warns if Knative is at home and the application on a VPS", () => {
    const apps = [sleeper({ site: "vps" })];
    expect(problemsOf({ apps }, "warnings")).toEqual([]);
    expect(problemsOf({ apps, serverless: { site: "home" } }, "warnings")).toEqual([
      expect.stringMatching(/^serverless\.site: expected "vps"/),
    ]);
  });
});

describe("a ready-made application", () => {
  const refusals = (entry: object, ...others: readonly object[]): readonly string[] =>
    problemsOf({ login, apps: [{ scaleToZero: true, ...entry }, ...others] }).filter((line) =>
      line.includes("scaleToZero"),
    );
  const bucket = { env: { STORAGE_PROVIDER: "s3" } };

  it("can sleep only without volumes, ports and background work", () => {
    const sleepers = Object.entries(readyMadeEntries)
      .map(([use, entry]) => ({ ...entry.example, use, hostname: "app.example.org" }))
      .filter((entry) => refusals(entry).length === 0)
      .map(({ use }) => use);
    // docs/features/serverless.md lists them.
    expect(sleepers).toEqual(["element", "litellm", "mcpo", "searxng", "website"]);
  });

  it("Open WebUI sleeps with its uploads in a bucket, and finds a SearXNG that sleeps", () => {
    const apps = [
      { use: "open-webui", hostname: "chat.example.org", scaleToZero: true, ...bucket },
      { use: "searxng", scaleToZero: "yes" },
    ];
    const settings = settingsWith({ apps });
    expect(settings.apps.map((one) => completeAppIn(settings, one))[0]).toMatchObject({
      env: { SEARXNG_QUERY_URL: "http://searxng.searxng/search" },
      scratch: ["/app/backend/data"],
    });
  });

  it("SearXNG stays awake if a caller would meet its login", () => {
    const entry = { use: "searxng", hostname: "search.example.org" };
    expect(refusals(entry, { use: "open-webui" })).toEqual([expect.stringMatching(refusal)]);
  });
});

describe("events", () => {
  it("need a path that the proxy of the login leaves open", () => {
    const subscriber = (open: readonly string[]) =>
      sleeper({
        login: { mode: "proxy", open },
        subscribe: [{ type: "order.created", path: "/events/order" }],
      });
    expect(problemsOf({ login, apps: [subscriber(["/events/*"])] })).toEqual([]);
    expect(problemsOf({ login, apps: [subscriber(["/events"])] })).toEqual([
      expect.stringMatching(/^apps\[0\]\.subscribe\[0\]: expected a path without login/),
    ]);
  });

  it.each([
    ["apps[0].subscribe[1]", { apps: [app("shop", { subscribe: ["a", { type: "a" }] })] }],
    ["apps[0].port", { apps: [app("shop", { subscribe: ["a"], port: undefined })] }],
    [
      "serverless.eventing",
      { apps: [app("shop", { sendsEvents: true })], serverless: { eventing: false } },
    ],
  ])("report %s", (path, sections) => {
    expect(problemsOf(sections).map((line) => line.split(":")[0])).toEqual([path]);
  });
});
