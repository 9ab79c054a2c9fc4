// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import { ConfigError } from "../../../config/problems/configError";
import { textAt } from "../../../base/json";
import { bcrypt } from "../../../base/secrets/bcrypt";
import { changedKeyProblems, type LastingKey } from "../../../config/deployed/changes/changedKeys";
import { deriveKey } from "../../../base/secrets/derive";
import { type KeptSecret, keptSecretsIn } from "../../../migrations/state/keptSecrets";
import { isRecovery } from "../../../config/run/recoveryRun";
import { isSeed } from "../../../config/deployed/state/seed";
import { asGuardRefusal, refuse } from "../../../config/problems/refusal";
import { replacedNode } from "../../../config/run/replaceRun";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { deployedResources } from "../../../base/pulumi/stackState";
import { ClusterProvider } from "../kubernetes/clusterProvider";
import type { DerivedKeys } from "./derivedKeys";
import { liveValues, statedValues } from "./storedValues";

interface Request extends LastingKey {
  /** Of its random password, if the state has one or the program lacks `PersistentAuth`. */
  readonly resourceName: string;
  /** Whether the last run generated it too. Default: yes. */
  readonly wasGenerated?: () => Promise<boolean>;
}

export interface LastingSecret {
  /** Letters and digits. */
  readonly value: pulumi.Output<string>;
  readonly bcryptHash: () => pulumi.Output<string>;
}

type Options = pulumi.CustomResourceOptions & { readonly parent: pulumi.Resource };
type Kept = KeptSecret & { readonly resource: random.RandomPassword };

const hashOf = (password: string): string =>
  bcrypt(password, deriveKey(password, "bcrypt", "salt").subarray(0, 16));

/** The generated secrets of one stack on which data can depend. */
class LastingSecrets {
  readonly #keys: DerivedKeys;
  readonly #kept: Promise<ReadonlyMap<string, Kept>>;
  /** The requests that are compared together, so that one error lists all problems. */
  #batch: { readonly requests: Request[]; readonly accepted: Promise<void> } | undefined;

  public constructor(name: string, keys: DerivedKeys, parent: pulumi.Resource) {
    this.#keys = keys;
    this.#kept = deployedResources().then((resources) => {
      const kept = [...keptSecretsIn(resources, name)].map(([resourceName, secret]) => {
        const resource = new random.RandomPassword(
          resourceName,
          { length: secret.value.length, special: false },
          { parent, protect: true, aliases: [secret.urn], ignoreChanges: ["*"] },
        );
        return [resourceName, { ...secret, resource }] as const;
      });
      return new Map(kept);
    });
  }

  public get(request: Request, opts: Options): LastingSecret {
    const { purpose, name, length, resourceName } = request;
    const isFirst = this.#keys.numberOf(purpose, name) === 1;
    const kept = Promise.all([this.#kept, this.#accept(request, opts)]).then(([all]) =>
      isFirst ? all.get(resourceName)?.resource : undefined,
    );
    const derived = (): pulumi.Output<string> => this.#keys.text(purpose, name, length);
    const either = (
      ofKept: "result" | "bcryptHash",
      otherwise: () => pulumi.Output<string>,
    ): pulumi.Output<string> =>
      pulumi.secret(pulumi.output(kept.then((keptValues) => keptValues?.[ofKept] ?? otherwise())));
    return {
      value: either("result", derived),
      bcryptHash: () => either("bcryptHash", () => derived().apply(hashOf)),
    };
  }

  #accept(request: Request, opts: Options): Promise<void> {
    if (this.#batch === undefined) {
      const requests: Request[] = [];
      const checked = this.#kept.then(() => {
        this.#batch = undefined;
        return this.#refuseChanges(requests, ClusterProvider.of(opts));
      });
      this.#batch = { requests, accepted: checked.catch(asGuardRefusal).catch(refuse) };
    }
    this.#batch.requests.push(request);
    return this.#batch.accepted;
  }

  async #refuseChanges(requests: readonly Request[], provider?: ClusterProvider): Promise<void> {
    const resources = await deployedResources();
    const isDeployed = Object.values(resources).some(
      (resource) => textAt(resource, "type") === resourceType.machineSecrets,
    );
    // The replacement of a node changes no Secret.
    if (!isDeployed || replacedNode() !== undefined || isRecovery()) return;
    const seedUrn = Object.keys(resources).find(isSeed);
    const seed = seedUrn && textAt(resources[seedUrn], "outputs", "base64");
    const kept = await this.#kept;
    const stated = statedValues(resources);
    const places = requests.map(({ secret }) => secret);
    const live = (await liveValues(provider, places)) ?? stated;
    const problems = await Promise.all(
      requests.map(async (request) => {
        const values = {
          number: this.#keys.numberOf(request.purpose, request.name),
          seed,
          kept: kept.get(request.resourceName)?.value,
          stated: stated(request.secret),
          live: live(request.secret),
        };
        const found = changedKeyProblems(request, { ...values, wasGenerated: true });
        if (found.length === 0 || ((await request.wasGenerated?.()) ?? true)) return found;
        return changedKeyProblems(request, { ...values, wasGenerated: false });
      }),
    );
    if (problems.flat().length > 0) throw new ConfigError(problems.flat(), pulumi.getStack());
  }
}

/** By stack, so that an `App` in the owner's code needs no further argument. */
const ofStacks = new WeakMap<pulumi.Resource, LastingSecrets>();

/**
 * From now on, the stack derives its lasting secrets. Those of `keptSecretsIn` move below `parent`, and
 * stay there when their application or feature is removed.
 */
export function provideLastingSecrets(
  name: string,
  keys: DerivedKeys,
  parent: pulumi.Resource,
): void {
  const stack = pulumi.runtime.getStackResource();
  if (stack === undefined || ofStacks.has(stack)) return;
  ofStacks.set(stack, new LastingSecrets(name, keys, parent));
}

/**
 * A generated secret that stays the same after the removal of its user, and with an older state. The run is refused
 * if it would change the value in the cluster. A program without `PersistentAuth` gets a random password.
 */
export function lastingSecret(request: Request, opts: Options): LastingSecret {
  const stack = pulumi.runtime.getStackResource();
  const secrets = stack && ofStacks.get(stack);
  if (secrets !== undefined) return secrets.get(request, opts);
  const { resourceName, length } = request;
  const created = new random.RandomPassword(resourceName, { length, special: false }, opts);
  return { value: pulumi.secret(created.result), bcryptHash: () => created.bcryptHash };
}
