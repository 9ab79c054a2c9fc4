import { type Imported, imported, mark, problemsOf } from "./imported";

const service = (keys: string, more = ""): Promise<Imported> =>
  imported({ "compose.yaml": `services:\n  web: { image: "me/web:1", ${keys} }\n${more}` });

it.each<[key: string, lost: string, kept?: string]>([
  ["restart", "on-failure", "unless-stopped"],
  ["restart", '"no"'],
  ["build", "."],
  ["cap_drop", "[ALL], user: 0", "[ALL], user: 1000"],
  ["deploy", "{ mode: global }", "{ mode: replicated }"],
  ["deploy", "{ restart_policy: { condition: none } }", "{ restart_policy: { condition: any } }"],
  ["deploy", "{ restart_policy: { delay: 1h } }"],
  ["deploy", "{ restart_policy: { max_attempts: 3 } }"],
  ["logging", "{ options: { max-file: 100 } }"],
  ["networks", "{ back: { aliases: [api] } }"],
  ["deploy", "{ update_config: { order: stop-first } }"],
  ["healthcheck", "{ test: ready, timeout: 30s }"],
  ["hostname", "rabbit"],
  ["init", "true", "false"],
  ["labels", "[ofelia.enabled=true]"],
  ["links", '["db:database"]'],
  ["logging", "{ driver: syslog }", "{ driver: json-file }"],
  ["networks", "{ back: { ipv4_address: 172.20.0.5 } }", "[back]"],
  ["platform", "linux/arm64", "linux/amd64"],
  ["pull_policy", "always", "missing"],
  ["secrets", "[{ source: key, mode: 0400 }]"],
  ["security_opt", '["no-new-privileges:false"]', '["no-new-privileges:true"]'],
  ["stdin_open", "true"],
  ["stop_grace_period", "1h"],
  ["tty", "true"],
  ["volumes", '["data:/data:ro"]'],
  ["volumes", "[{ source: data, target: /data, volume: { subpath: a } }]"],
])("reports the lost effect of %s: %s", async (...[key, lost, kept]) => {
  const verdict = async (value: string): Promise<readonly boolean[]> => {
    const { text } = await service(`${key}: ${value}`);
    return [text.includes(`- web.${key}`), text.includes(`unnecessary: ${key}`)];
  };
  expect(await verdict(lost)).toEqual([true, false]);
  if (kept !== undefined) expect(await verdict(kept)).toEqual([false, true]);
});

it("does not take the delay of an update for that of a restart", async () => {
  const { text } = await service(
    "deploy: { restart_policy: { condition: any }, update_config: { delay: 10s } }",
  );
  expect(text).toContain("- web.deploy.update_config");
  expect(text).toContain("unnecessary: deploy.restart_policy");
});

it.each(["internal: true", "external: true", "driver: macvlan"])(
  "reports a default network with %s",
  async (keys) => {
    expect((await service("", `networks: { default: { ${keys} } }`)).text).toContain(
      "web.networks: ",
    );
  },
);

const desk = (init: string, api = ""): Promise<Imported> =>
  imported({
    "compose.yaml": `
x-app: &app { image: "me/desk:1.2.3", restart: always, volumes: ["data:/data"] }
services:
  init: { <<: *app, command: [migrate], ${init} }
  api: { <<: *app, healthcheck: { test: [CMD, ready] }, ${api} }
  web: { <<: *app, ports: ["8080:8080"], depends_on: { api: { condition: service_healthy } } }`,
  });

it("marks a service that Docker does not restart as a step, and names the lost service names", async () => {
  const result = await desk("restart: on-failure, mem_limit: 3g");
  expect(result.apps[0]).toMatchObject({
    env: { API_ADDRESS: mark("127.0.0.1") },
    containers: [{ name: "api" }],
    setup: [{ name: "init", when: mark("write beforeStart"), memoryLimitMiB: 3_072 }],
  });
  expect(result.text).not.toMatch(/unnecessary|sidecar/);
  expect(result.text).toContain("the names web, api no longer resolve");
  expect(result.text).toContain("web.depends_on: it may start before api");
  expect(problemsOf(result)).toEqual(["apps[0].env.API_ADDRESS", "apps[0].setup[0].when"]);
  const text = result.text
    .replace(/when: ".*"/, "when: beforeStart")
    .replace(/(?<=API_ADDRESS: ).*/, "localhost");
  expect(problemsOf({ ...result, text })).toEqual([]);
});

it.each([
  ["", "", true],
  ["restart: no, depends_on: [api]", "", true],
  [
    'image: "me/sql:1"',
    "depends_on: { init: { condition: service_completed_successfully } }",
    false,
  ],
])("starts a sidecar only if it waits for no step (%#)", async (init, api, isSidecar) => {
  expect((await desk(init, api)).text.includes("sidecar: true")).toBe(isSidecar);
});

it("starts steps and sidecars in the order of depends_on, and no step before a server that it needs", async () => {
  const { apps } = await imported({
    "compose.yaml": `
x-app: &app { restart: always, volumes: ["data:/data"] }
x-end: &end { condition: service_completed_successfully }
services:
  web: { <<: *app, image: "me/web:1", ports: ["8080:8080"], depends_on: { seed: *end } }
  seed: { <<: *app, image: "me/seed:1", depends_on: { migrate: *end } }
  migrate: { <<: *app, image: "me/migrate:1", depends_on: [api] }
  api: { <<: *app, image: "me/api:1", depends_on: [store] }
  store: { <<: *app, image: "me/store:1" }
  install: { <<: *app, image: "me/cli:1", restart: no, depends_on: [web] }`,
  });
  expect(apps[0]).toMatchObject({
    containers: ["store", "api"].map((name) => ({ name, sidecar: true })),
    setup: [{ name: "migrate" }, { name: "seed" }, { name: "install", when: mark("beforeRoute") }],
  });
});

it("names the lost superuser, and keeps PostgreSQL with the offered option", async () => {
  const files = {
    "compose.yaml": `services:
  cars: { image: "me/cars:1", environment: { DB_HOST: db, DB_USER: cars, DB_PASSWORD: hunter2 } }
  db:
    image: postgres:17
    shm_size: 1g
    environment: { POSTGRES_USER: cars, POSTGRES_PASSWORD: hunter2 }
    volumes: ["db:/var/lib/postgresql/data"]`,
  };
  expect((await imported(files)).text).toMatch(
    /no superuser.* --keep-postgres.*its image, shm_size/s,
  );
  const kept = await imported(files, { "keep-postgres": true });
  expect(problemsOf(kept)).toEqual([]);
  expect(kept.apps).toMatchObject([
    {
      env: { DB_HOST: "shop-db.shop-db", DB_USER: "cars" },
      secrets: { DB_PASSWORD: { app: "shop-db" } },
    },
    { ports: [{ port: 5432 }], env: { PGDATA: "/var/lib/postgresql/data/pgdata" } },
  ]);
});

describe("a database without a volume at its data directory", () => {
  const data = "/var/lib/postgresql/data";

  it.each<[string, object]>([
    ["image: postgres:17.6", { volumes: { [data]: 10 }, env: { PGDATA: `${data}/pgdata` } }],
    [
      "image: postgres:17.6, volumes: [db:/var/lib/postgresql]",
      { volumes: { "/var/lib/postgresql": 10, [data]: 10 }, env: { PGDATA: `${data}/pgdata` } },
    ],
    ["image: mariadb:11.8", { volumes: { "/var/lib/mysql": 10 } }],
    ["image: mongo:8.0, volumes: [db:/data]", { volumes: { "/data": 10, "/data/db": 10 } }],
    ["image: mariadb:11.8, tmpfs: /var/lib/mysql", { scratch: ["/var/lib/mysql"] }],
  ])("{%s} gets an entry that the preview accepts", async (service, keys) => {
    const files = { "compose.yaml": `services: { db: { ${service} } }` };
    const result = await imported(files, { "keep-postgres": true });
    expect(result.apps).toMatchObject([keys]);
    expect(problemsOf(result).filter((text) => /on a volume|lost\+found/.test(text))).toEqual([]);
  });
});
