import type { Document, YAMLMap, YAMLSeq } from "yaml";
import { randomNumbers } from "../../harness/randomNumbers";

/** An edit of the base's stack file. */
export interface Change {
  readonly name: string;
  readonly edit: (file: Document) => void;
  /** A text that both sides must print. Two sides that miss the change would agree, too. */
  readonly shows: readonly string[];
}

const at = (section: string, ...keys: readonly (string | number)[]): readonly unknown[] => [
  "config",
  `hybrid:${section}`,
  ...keys,
];

const sets =
  (path: readonly unknown[], value: unknown): Change["edit"] =>
  (file) => {
    file.setIn(path, file.createNode(value));
  };

const adds =
  (path: readonly unknown[], ...entries: readonly object[]): Change["edit"] =>
  (file) => {
    for (const entry of entries) file.addIn(path, file.createNode(entry));
  };

const image = "traefik/whoami:v1.11.0";
const served = (name: string): object => ({ name, image, user: 1_000, port: 8_080 });

/** The sections that the base has in addition to the stack `lab`. */
export const baseSections = {
  "hybrid:policy": { budget: { totalEuros: 400, vpsEuros: 400, storageEuros: 5 } },
  "hybrid:apps": [
    {
      ...served("diary"),
      site: "vps",
      hostname: "diary.example.org",
      volumes: { "/data": 10 },
      secrets: { SESSION_KEY: { generate: 48 } },
    },
    { ...served("wiki"), site: "home", env: { WORKERS: 1 } },
    { ...served("notes"), site: "home", volumes: { "/data": 5 } },
  ],
};

const [diary, wiki] = [0, 1];

/** A copy of a node, with an order date that would give it an earlier price. */
const worker = (index: number): object => ({
  name: `lab-vps-worker-${index}`,
  site: "vps",
  role: "worker",
  serverType: "cpx31",
  orderedOn: "2026-01-03",
});

const addWorkers: Change = {
  name: "add workers",
  edit: adds(at("nodes"), worker(0), worker(1)),
  shows: ["lab-vps-worker-1", "orderedOn is older"],
};

/** The changes of an ordinary day. */
const dayTwo: readonly Change[] = [
  addWorkers,
  {
    name: "raise a volume",
    edit: sets(at("apps", diary, "volumes", "/data"), 20),
    shows: ["10Gi → 20Gi"],
  },
  {
    name: "add a DNS record",
    edit: adds(at("dns", "zones", 0, "records"), { name: "note", type: "TXT", values: ["hello"] }),
    shows: ["note.example.org."],
  },
  {
    name: "add a model",
    edit: adds(at("inference", "models"), {
      name: "gemma3:4b",
      weightsMiB: 3_200,
      cacheKiBPerToken: 136,
    }),
    shows: ["gemma3:4b"],
  },
  {
    name: "rotate a key",
    edit: sets(at("keyNumbers"), { "app/diary/SESSION_KEY": 2 }),
    shows: ["app/diary/SESSION_KEY", "Restarts"],
  },
];

type Draw = (least: number, most: number) => number;

/** Edits with drawn values that no guard of the program refuses, so that each plan is complete. */
const generators: readonly ((draw: Draw) => Change)[] = [
  (draw) => {
    const name = `site${draw(1, 99)}`;
    const app = { ...served(name), site: "vps", hostname: `${name}.example.org` };
    return { name: "add a public application", edit: adds(at("apps"), app), shows: [app.hostname] };
  },
  (draw) => {
    const publish = draw(2_000, 2_999);
    const edit = sets(at("apps", diary, "ports"), [{ port: 2_222, publish }]);
    return { name: "publish a port", edit, shows: [`${publish}/tcp`] };
  },
  (draw) => {
    const version = `v1.11.${draw(1, 9)}`;
    const edit = sets(at("apps", wiki, "image"), image.replace(/v1.*/, version));
    return { name: "update an image", edit, shows: [version] };
  },
  (draw) => ({
    name: "change a variable",
    edit: sets(at("apps", wiki, "env", "WORKERS"), draw(2, 9)),
    shows: ["env.WORKERS"],
  }),
  () => ({
    name: "remove an application with data",
    edit: (file) => {
      const apps = file.getIn(at("apps")) as YAMLSeq<YAMLMap>;
      apps.items = apps.items.filter((app) => app.get("name") !== "notes");
    },
    shows: ["notes"],
  }),
  (draw) => ({
    name: "resize a VM",
    edit: sets(at("nodes", 3, "cores"), draw(9, 12)),
    shows: ["cores: 8 →"],
  }),
  (draw) => ({
    name: "patch the machine configs",
    edit: sets(at("talosPatches"), {
      worker: [{ machine: { sysctls: { "vm.max_map_count": String(draw(3, 9) * 100_000) } } }],
    }),
    shows: ["talosPatches"],
  }),
  () => ({
    name: "resize a server",
    edit: sets(at("nodes", 1, "serverType"), "cpx41"),
    shows: ["cpx31 → cpx41"],
  }),
  (draw) => ({
    name: "override a chart",
    edit: sets(at("helmValues"), { cilium: { debug: { enabled: draw(0, 1) === 1 } } }),
    shows: ["helmValues"],
  }),
];

/** A guard of the program refuses the first, and the policy pack the second. */
export const refusedChanges: readonly Change[] = [
  {
    name: "move a workload",
    edit: sets(at("apps", diary, "site"), "home"),
    shows: ["REJECTED", "diary"],
  },
  {
    name: "exceed the budget",
    edit: adds(at("nodes"), ...[0, 1, 2, 3].map(worker)),
    shows: ["monthly-cost-is-within-budget"],
  },
];

/** Deals these edits and those of an ordinary day out to some changes, in the order of the seed. */
export function generatedChanges(seed: number, count: number): readonly Change[] {
  const random = randomNumbers(seed);
  const draw: Draw = (least, most) => least + Math.floor(random() * (most - least + 1));
  const shuffled = [...dayTwo, ...generators.map((generate) => generate(draw))]
    .map((part) => ({ part, rank: random() }))
    .toSorted((first, second) => first.rank - second.rank)
    .map(({ part }) => part);
  return [...Map.groupBy(shuffled, (_, index) => index % count).values()].map((parts) => ({
    name: parts.map(({ name }) => name).join(", "),
    edit: (file) => {
      for (const { edit } of parts) edit(file);
    },
    shows: parts.flatMap(({ shows }) => shows),
  }));
}
