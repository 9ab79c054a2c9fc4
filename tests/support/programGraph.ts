import { generatedNames, providerMocks } from "./generatedSecrets";
import { allSecretKeys, stackSections } from "./plantedSecrets";
import { type Request, recordProgram } from "./recordProgram";
import type { Overrides, SettingsInput } from "./settings";

const bucket = { bucket: "backups", endpoint: "https://s3.example.org" };
const recipients = ["age1dt2xh0uzrlrkp338a60xttpgx89cr4ydf9qanf3c9qsmvg0p65lsxk0tj5"];

/** Settings that enable the optional components of the cluster. */
export const everything: Overrides<SettingsInput> = {
  cluster: { etcd: { snapshots: { ...bucket, recipients } } },
  dns: { backup: bucket },
  vault: { snapshots: bucket },
  inference: {
    hostname: "ai.example.org",
    models: [{ name: "qwen3:14b", weightsMiB: 8_871, cacheKiBPerToken: 160 }],
  },
};

/** The whole program's resources and the order in which the engine creates and updates them. */
export class ProgramGraph {
  readonly #byId: ReadonlyMap<string, Request>;

  public constructor(public readonly resources: readonly Request[]) {
    this.#byId = new Map(resources.map((one) => [`${one.type}::${one.name}`, one]));
  }

  /**
   * @param type the last part of the type token, such as `Gateway`
   * @throws RangeError unless there is exactly one
   */
  public one(type: string, name: string): Request {
    const found = this.resources.filter(
      (resource) => resource.type.endsWith(`:${type}`) && resource.name === name,
    );
    const [only] = found;
    if (only === undefined || found.length > 1) {
      throw new RangeError(`expected one ${type} '${name}', got ${String(found.length)}`);
    }
    return only;
  }

  /** Names of all resources that are created or updated before this one. */
  public dependencyNames({ dependsOn }: Request): ReadonlySet<string> {
    const found = new Set<string>();
    const visit = (ids: readonly string[]): void => {
      for (const id of ids.filter((one) => !found.has(one))) {
        found.add(id);
        visit(this.#byId.get(id)?.dependsOn ?? []);
      }
    };
    visit(dependsOn);
    return new Set([...found].map((id) => id.slice(id.indexOf("::") + 2)));
  }
}

/** Runs the program once against mocks. */
export async function recordGraph(
  overrides = everything,
  moreSecrets: readonly string[] = [],
  values: Readonly<Record<string, string | undefined>> = {},
): Promise<ProgramGraph> {
  const secretKeys = [...allSecretKeys, ...moreSecrets].map((key) => `hybrid:${key}`);
  const sections = Object.entries(stackSections(overrides));
  const config = {
    ...Object.fromEntries(sections.map(([key, value]) => [key, JSON.stringify(value)])),
    ...Object.fromEntries(secretKeys.map((key) => [key, values[key] ?? `secret of ${key}`])),
  };
  const generated = generatedNames.map((name) => [name, { text: name, core: name }] as const);
  const providers = await providerMocks(Object.fromEntries(generated));
  const { requests } = await recordProgram(config, secretKeys, providers);
  return new ProgramGraph(requests.filter(({ kind }) => kind === "inputs"));
}
