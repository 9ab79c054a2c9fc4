import type { ReadyMade } from "./entry";
import { namesOf } from "./modelApi";
import { searxngUrl } from "./searxng";

/*
 * The queue needs Firecrawl's own image of PostgreSQL, with its tables and pg_cron. It holds only running crawls, so
 * it is in the pod and has no volume. That image and the browser's have no versions: the digests belong to the API's.
 */

const browser = {
  name: "browser",
  image:
    "ghcr.io/firecrawl/playwright-service:latest@sha256:227ce3d8059173925a5a0697c63a1e947662cca934a609151651f578774edd5d",
  env: { PORT: "3000", MAX_CONCURRENT_PAGES: "4", HOME: "/tmp" },
  port: 3000,
  sidecar: true,
  memoryMiB: 512,
  memoryLimitMiB: 4096,
};

const queue = {
  name: "queue",
  image:
    "ghcr.io/firecrawl/nuq-postgres:latest@sha256:5a0be88215431b8dd57ae5d701ee191521cd1ac8e882a65558ae95c4587c57cb",
  // The user does not own the image's directory on every runtime, and initdb changes its mode.
  env: { POSTGRES_PASSWORD: "$(QUEUE_PASSWORD)", PGDATA: "/tmp/queue" },
  user: 999,
  // The server listens on TCP only after it has created the tables.
  port: 5432,
  sidecar: true,
  memoryMiB: 256,
  memoryLimitMiB: 1024,
};

const broker = {
  name: "broker",
  image: "docker.io/library/rabbitmq:4.3.8",
  user: 999,
  port: 5672,
  sidecar: true,
  memoryMiB: 256,
  memoryLimitMiB: 1024,
};

export const firecrawl: ReadyMade = {
  title: "Firecrawl",
  purpose: "API that turns web pages into Markdown",
  repositories: ["ghcr.io/firecrawl/firecrawl"],
  lowestSafe: [
    {
      versions: ["2.11.586"],
      advisory: "CVE-2026-116066",
      impact: "a crawled site can make its browser read internal addresses",
    },
  ],
  pinnedTogether: [queue.name, browser.name],
  openToStrangers: "fetch any page from your address",
  staysAwake: () => "its workers crawl after a request has ended",
  limits: () => ({ port: "PORT" }),
  settings(facts) {
    const search = searxngUrl(facts);
    return {
      image: "ghcr.io/firecrawl/firecrawl:2.11.864",
      site: "home",
      port: 3002,
      command: ["node", "dist/src/harness.js", "--start-docker"],
      cache: "valkey",
      env: {
        HOST: "0.0.0.0",
        PORT: "3002",
        ENV: "local",
        // Otherwise the URLs in its answers start with http://.
        ...(facts.hostname !== undefined && { EXPRESS_TRUST_PROXY: "1" }),
        USE_DB_AUTHENTICATION: "false",
        REDIS_RATE_LIMIT_URL: "$(REDIS_URL)",
        PLAYWRIGHT_MICROSERVICE_URL: "http://127.0.0.1:3000/scrape",
        NUQ_DATABASE_URL: "postgresql://postgres:$(QUEUE_PASSWORD)@127.0.0.1:5432/postgres",
        // RabbitMQ accepts its default user on the loopback address only.
        NUQ_RABBITMQ_URL: "amqp://127.0.0.1:5672",
        NUQ_WORKER_COUNT: "2",
        HARNESS_STARTUP_TIMEOUT_MS: "240000",
        ...(search !== undefined && { SEARXNG_ENDPOINT: search }),
      },
      // The second is part of the path of its administration pages.
      secrets: { QUEUE_PASSWORD: { generate: 32 }, BULL_AUTH_KEY: { generate: 32 } },
      containers: [queue, broker, browser],
      calls: namesOf(facts, "searxng"),
      user: 1000,
      memoryMiB: 2048,
      memoryLimitMiB: 8192,
    };
  },
};
