import { imported, mark, problemsOf } from "./imported";

const shop = `
x-common: &common
  image: ghcr.io/me/shop:\${VERSION:-1.0}
  restart: always
  environment:
    DATABASE_URL: postgres://shop:\${DB_PASSWORD}@db:5432/shop?sslmode=disable
    REDIS_URL: redis://:\${DB_PASSWORD}@redis:6379/1
services:
  web:
    <<: *common
    env_file: web.env
    ports: ["8080:3000", { target: 2222, published: 22 }, "10000-10010:10000-10010/udp"]
    volumes: ["uploads:/app/uploads/", { type: tmpfs, target: /app/tmp }]
    depends_on: { migrate: { condition: service_completed_successfully } }
    healthcheck: { test: "curl -f http://localhost:3000/up || exit 1" }
    mem_limit: 2g
  worker:
    <<: *common
    command: work --queue "a b"
    volumes: [{ type: volume, source: uploads, target: /uploads }]
  migrate: { <<: *common, command: [migrate] }
  db:
    image: pgvector/pgvector:pg17
    environment: [POSTGRES_USER=shop, "POSTGRES_PASSWORD=\${DB_PASSWORD}"]
  redis: { image: "redis:8" }
  search:
    image: getmeili/meilisearch:v1.12.8
    user: 1000:1000
    environment: [MEILI_MASTER_KEY]
`;
const files = {
  "compose.yaml": shop,
  ".env": "VERSION=1.10\nDB_PASSWORD=hunter2\nMEILI_MASTER_KEY=hunter3\n",
  "web.env": `SEARCH_URL=http://search:7700
SEARCH_API_KEY=\${MEILI_MASTER_KEY}
DB_TYPE=db
BASE_URL=http://localhost:8080/
SHOP_ADMIN_PASSWORD=hunter4
SMTP_PASSWORD=hunter5
STORE=s3://me:hunter6@s3.example.net
`,
};
const domain = "example.org";
const service = async (keys: string, more: Readonly<Record<string, string>> = {}) =>
  imported({ "compose.yaml": `services:\n  web: { image: "me/web:1", ${keys} }\n`, ...more });

describe("a project with a database, a cache, a worker and a second service", () => {
  it("gives entries that lack only what the owner must decide, and prints no password", async () => {
    const result = await imported(files, { domain });
    expect(problemsOf(result)).toEqual([
      "apps[0].ports[0].publish",
      "apps[0].ports[1].publish",
      expect.stringContaining("the database of 'shop-search' on a volume"),
    ]);
    expect(result.text).toContain("this database has none");
    expect(result.text).not.toContain("hunter");
    expect(result.text).toContain("hybrid secret set apps:shopSmtpPassword");
    const DATABASE_URL =
      "postgres://$(PGUSER):$(PGPASSWORD)@$(PGHOST):$(PGPORT)/$(PGDATABASE)?sslmode=disable";
    expect(result.apps).toMatchObject([
      {
        name: "shop",
        image: "ghcr.io/me/shop:1.10",
        port: 3000,
        hostname: "shop.example.org",
        ports: [{ port: 2222 }, { port: 10000, to: 10010, protocol: "udp" }],
        database: { site: "home", extensions: ["pgvector"] },
        cache: "valkey",
        calls: ["shop-search"],
        env: {
          DATABASE_URL,
          REDIS_URL: "redis://$(REDIS_HOST):$(REDIS_PORT)/1",
          SEARCH_URL: "http://shop-search.shop-search:7700",
          DB_TYPE: "db",
          BASE_URL: "$(HYBRID_URL)/",
          STORE: "s3://me:$(STORE_PASSWORD)@s3.example.net",
        },
        secrets: {
          SEARCH_API_KEY: { app: "shop-search", secret: "MEILI_MASTER_KEY" },
          SHOP_ADMIN_PASSWORD: { generate: 32 },
          SMTP_PASSWORD: { config: "shopSmtpPassword" },
          STORE_PASSWORD: { config: "shopStorePassword" },
        },
        volumes: { "/app/uploads": 10 },
        scratch: ["/app/tmp"],
        memoryLimitMiB: 2048,
        health: "/up",
        containers: [
          {
            name: "worker",
            args: ["work", "--queue", "a b"],
            env: { DATABASE_URL },
            mounts: { "/uploads": "/app/uploads" },
          },
        ],
        setup: [{ name: "migrate", args: ["migrate"], mounts: [] }],
      },
      {
        name: "shop-search",
        ports: [{ port: 7700 }],
        secrets: { MEILI_MASTER_KEY: { generate: 32 } },
        user: 1000,
      },
    ]);
  });

  it("opens no port and no host name unasked", async () => {
    const { apps } = await imported(files);
    expect(apps[0]).not.toHaveProperty("hostname");
    expect(apps[0]).toMatchObject({
      ports: [{ publish: mark("Write 22 ") }, { publish: mark("Write true ") }],
    });
  });

  it.each([
    ["CRLF", (text: string) => Buffer.from(text.replaceAll("\n", "\r\n"))],
    ["a byte order mark", (text: string) => Buffer.from(`\uFEFF${text}`)],
    ["UTF-16", (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le")],
  ])("gives the same output for files with %s", async (_, saved) => {
    const entries = Object.entries(files).map(([name, text]) => [name, saved(text)] as const);
    expect(await imported(Object.fromEntries(entries))).toEqual(await imported(files));
  });
});

it("keeps MariaDB as an application that shares its password", async () => {
  const result = await imported({
    "compose.yaml": `services:
  blog: { image: "ghost:6", ports: ["80:2368"], environment: { DB_HOST: db, DB_PASSWORD: pw } }
  db:
    image: mariadb:11
    environment: { MARIADB_PASSWORD: pw }
    healthcheck: { test: [CMD-SHELL, mariadb-admin ping -ppw] }`,
  });
  expect(problemsOf(result)).toEqual([]);
  expect(result.apps).toMatchObject([
    {
      calls: ["shop-db"],
      env: { DB_HOST: "shop-db.shop-db" },
      secrets: { DB_PASSWORD: { app: "shop-db", secret: "MARIADB_PASSWORD" } },
    },
    {
      ports: [{ port: 3306 }],
      healthCommand: ["/bin/sh", "-c", "mariadb-admin ping -p${MARIADB_PASSWORD}"],
    },
  ]);
});

it("lets a caller keep the number of an HTTP port", async () => {
  const result = await imported({
    "compose.yaml": `services:
  site: { image: "me/site:1", environment: { API_HOST: api, API_PORT: 8080, URL: "http://api:8080" } }
  api: { image: "me/api:1", ports: ["80:8080"] }`,
  });
  expect(problemsOf(result)).toEqual([]);
  expect(result.apps).toMatchObject([
    { env: { API_HOST: "shop.shop", API_PORT: "8080", URL: "http://shop.shop:8080" } },
    { name: "shop", port: 8080, ports: [{ port: 8080 }] },
  ]);
});

it.each([
  ["tensorchord/pgvecto-rs:pg14-v0.2.0", "/var/lib/postgresql/data"],
  ["postgis/postgis:18-3.6", "/var/lib/postgresql/data"],
  ["timescale/timescaledb-ha:pg17", "/home/postgres/pgdata/data"],
])("gives %s its port, and a directory below the root of %s", async (image, root) => {
  const { apps } = await imported({
    "compose.yaml": `services:
  site: { image: "me/site:1", depends_on: [db] }
  db: { image: "${image}", volumes: ["db:${root}"] }`,
  });
  expect(apps[1]).toMatchObject({ ports: [{ port: 5432 }], env: { PGDATA: `${root}/pgdata` } });
});

it("moves the data of PostGIS below the root of its volume, and asks for an unknown port", async () => {
  const result = await imported({
    "compose.yaml": `services:
  site: { image: "me/site:1", depends_on: [db, api] }
  api: { image: "me/api:1" }
  db: { image: "postgis/postgis:17-3.5", volumes: ["db:/var/lib/postgresql/data"] }`,
  });
  expect(problemsOf(result)).toEqual([
    "apps[0].env.API_ADDRESS",
    "apps[0].env.DB_ADDRESS",
    "apps[1].ports[0]",
  ]);
  expect(result.apps[2]).toMatchObject({ env: { PGDATA: "/var/lib/postgresql/data/pgdata" } });
  expect(result.apps[1]).toMatchObject({ ports: [mark("it has no address")] });
});

it.each([
  "command: serve --password hunter2",
  "command: [serve, --api-key=hunter2]",
  'entrypoint: [sh, -c, "serve --admin-token hunter2"]',
  'environment: { DSN: "me:hunter2@tcp(db.example.net:3306)/db" }',
  'environment: { CONFIG: \'{"secret": "hunter2"}\' }',
  'environment: { LOGIN: "me/${MY_SECRET}" }',
])("prints no password of %s", async (keys) => {
  const result = await service(keys, { ".env": "MY_SECRET=hunter2-long" });
  expect(result.text).not.toContain("hunter2");
  expect(result.apps[0]).toHaveProperty("secrets");
  expect(problemsOf(result)).toEqual([]);
});

it.each([
  ["sysctls: [a=1]", "web.sysctls: kernel settings"],
  ["frobnicate: 1", "web.frobnicate: an application has no such setting"],
  ["deploy: { placement: { constraints: [x] } }", "web.deploy.placement.constraints:"],
  ['volumes: ["/var/run/docker.sock:/var/run/docker.sock"]', "the nodes do not run Docker"],
  ['volumes: ["./site:/site:ro"]', "/site would be an empty volume"],
  ['volumes: ["./app.conf:/etc/app.conf"]', "app.conf to files/shop/app.conf"],
  ['volumes: ["/var/log/auth.log:/auth.log:ro"]', "cannot mount the files of its node"],
  ["env_file: none.env", "none.env does not exist"],
  ['environment: { A: "${B}" }', "web.A: B has no value"],
  ["environment: { a.b: 1 }", 'A_B: "<decide: a name can have only'],
  ["extends: { file: a.yaml, service: a }", "web.extends: it is in another file"],
  ["restart: always", "keys unnecessary: restart"],
])("reports %s", async (keys, note) => {
  expect((await service(keys)).text).toContain(note);
});

it("proposes a ready-made application, and omits a proxy with the reason", async () => {
  const { text, apps } = await imported({
    "compose.yaml": `services:
  proxy: { image: "traefik:v3" }
  git:
    image: gitea/gitea:1.27.3
    labels: ["traefik.http.routers.a.rule=Host(\`git.example.org\`)"]
    expose: [3000]`,
  });
  expect(text).toContain("{ use: gitea, hostname: git.example.org, database: { site: home } }");
  expect(text).toContain("proxy: the Gateway routes");
  expect(apps).toMatchObject([{ name: "git", port: 3000, hostname: "git.example.org" }]);
});

it("keeps texts as they were written", async () => {
  const result = await service(
    String.raw`environment: { A: 1.10, B: no, C: 0755, D: "2026-01-01", E: "x\n- name: y # z\u2028", F: "$$(A)" }, "k\n- name: z": 1`,
  );
  const env = {
    A: "1.10",
    B: "no",
    C: "0755",
    D: "2026-01-01",
    E: "x\n- name: y # z\u2028",
    F: "$$(A)",
  };
  expect(result.apps).toMatchObject([{ env }]);
  expect(problemsOf(result)).toEqual([]);
});

it("merges a service with the one that it extends", async () => {
  const { apps } = await imported({
    "compose.yaml": `services:
  one: { image: "me/a:1", environment: [A=1, B=1] }
  two: { extends: one, environment: { B: 2 } }`,
  });
  expect(apps[1]).toMatchObject({ image: "me/a:1", env: { A: "1", B: "2" } });
});

it.each([
  [
    "services:\n  a:\n    ports: [http]",
    'line 3: services.a.ports[0]: expected an entry such as "8080:80", got "http"',
  ],
  ["services:\n  a: { extends: a }", "line 2: services.a.extends: expected another service"],
  ["services:\n\ta: {}", "line 2: invalid YAML: a tab"],
  ["name: x", "expected 1 to 100 services, got 0"],
  ["#".repeat(1_048_577), "expected at most 1 MiB"],
])("refuses an invalid file (%#)", async (text, message) => {
  await expect(imported({ "compose.yaml": text })).rejects.toThrow(message);
});

const lines = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join("");

it.each<[Readonly<Record<string, string>>, string]>([
  [
    {
      "compose.yaml": `services:\n  a:\n    environment:\n${lines(10_001, (n) => `      V${n}: a`)}`,
    },
    "line 2: services.a: expected at most 10,000 values in all services, with those of 'extends', got 10,001",
  ],
  [
    {
      "compose.yaml": `services:\n${lines(99, (n) => `  s${n}: { extends: s${n + 1} }`)}  s99:\n    volumes:\n${lines(5_000, (n) => `      - /${n}`)}`,
    },
    "line 4: services.s2: expected at most 10,000 values",
  ],
  [
    {
      "compose.yaml": `services:\n${lines(3, (n) => `  s${n}: { env_file: all.env }`)}`,
      "all.env": lines(4_000, (n) => `V${n}=a`),
    },
    "all.env: expected at most 10,000 variables in the files of all services, got 12,000",
  ],
])("refuses too many values (%#)", async (given, message) => {
  await expect(imported(given)).rejects.toThrow(message);
});

it("finds a service in another letter case, and with a final dot", async () => {
  const { apps } = await imported({
    "compose.yaml": `services:
  site: { image: "me/site:1", environment: { A_URL: "http://SEARCH:8080", B_URL: "http://search.:8080" } }
  Search: { image: "me/search:1", ports: [8080] }`,
  });
  const url = expect.stringMatching(/^http:\/\/search\.search/) as string;
  expect(apps[0]).toMatchObject({ calls: ["search"], env: { A_URL: url, B_URL: url } });
});

it("gives graphics and sticks their keys, and reports each other device", async () => {
  const stick = "/dev/serial/by-id/usb-Nabu_Casa_00:12:4b-if00";
  const list = [
    "/dev/dri:/dev/dri:rwm",
    `${stick}:/dev/ttyACM0`,
    "/dev/ttyUSB0",
    { source: `${stick}1` },
  ];
  const { apps, text } = await service(`devices: ${JSON.stringify(list)}`);
  expect(apps[0]).toMatchObject({ graphics: true, usb: [stick, `${stick}1`] });
  const notes = text.replaceAll(/\n\s*#\s*/g, " ");
  expect(notes).toContain(`replace /dev/ttyACM0 by ${stick}`);
  expect(notes).toContain("/dev/ttyUSB0: set 'graphics' or 'usb'");
  expect(notes).not.toContain("only the main container");
  expect(Object.keys((await service("")).apps[0] ?? {})).not.toContain("usb");
});
