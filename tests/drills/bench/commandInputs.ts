import { parse, stringify } from "yaml";
import { type JsonObject, objectAt, objectsAt } from "../../../base/json";
import { exampleText } from "../../support/examples";

/* The inputs of the benchmark `commands`. */

export interface Input {
  /** Also the name of its stack. */
  readonly size: "small" | "large";
  readonly stackFile: string;
  readonly composeFile: string;
  /** For `hybrid init`. */
  readonly shape: string;
}

export const large = { workers: 12, applications: 80, records: 400, services: 100 } as const;

const listOf = <Item>(length: number, item: (index: number) => Item): readonly Item[] =>
  Array.from({ length }, (_, index) => item(index));

const worker = (index: number): JsonObject => ({
  name: `worker-${index}`,
  site: "home",
  role: "worker",
  quorumMember: index === 0,
  address: `192.168.1.${100 + index}`,
  vmId: 2_200 + index,
  cores: 8,
  memoryMiB: 16_384,
  localPathGiB: 20,
});

/** Every other one has a volume, and every fourth a database. */
const application = (index: number): JsonObject => ({
  name: `app-${index}`,
  image: "ghcr.io/me/app:1.0.0",
  site: "home",
  user: 1_000,
  port: 8080,
  hostname: `app-${index}.example.org`,
  env: { WORKERS: index },
  files: { "/etc/app.conf": `index = ${index}\n` },
  ...(index > 0 && { calls: [`app-${index - 1}`] }),
  ...(index % 2 === 0 && { volumes: { "/data": 2 } }),
  ...(index % 4 === 0 && { database: { site: "home" } }),
});

const record = (index: number): JsonObject => ({
  name: `host-${index}`,
  type: "A",
  values: [`198.51.100.${(index % 250) + 1}`],
});

function largeStackFile(): string {
  const config = objectAt(parse(exampleText("hybrid")) as JsonObject, "config");
  const zones = [{ name: "example.org", records: listOf(large.records, record) }];
  return stringify({
    config: {
      ...config,
      "hybrid:nodes": [...objectsAt(config, "hybrid:nodes"), ...listOf(large.workers, worker)],
      "hybrid:dns": { ...objectAt(config, "hybrid:dns"), zones },
      "hybrid:backup": { bucket: "hybrid-backups", endpoint: "https://s3.example.net" },
      "hybrid:apps": listOf(large.applications, application),
    },
  });
}

function composeFile(count: number): string {
  const service = (index: number): JsonObject => ({
    image: "ghcr.io/me/app:1.0.0",
    user: "1000",
    ports: [`${8_000 + index}:8080`],
    environment: {
      NEXT_URL: `http://app-${(index + 1) % count}:8080`,
      DB_PASSWORD: `old-${index}`,
    },
    volumes: [`./data-${index}:/data`],
  });
  return stringify({
    services: Object.fromEntries(
      listOf(count, (index) => [`app-${index}`, service(index)] as const),
    ),
  });
}

export const inputs = (): readonly Input[] => [
  { size: "small", stackFile: exampleText("one-vm"), composeFile: composeFile(2), shape: "one-vm" },
  {
    size: "large",
    stackFile: largeStackFile(),
    composeFile: composeFile(large.services),
    shape: "hybrid",
  },
];
