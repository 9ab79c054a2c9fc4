import {
  acceptsAnyText,
  embeddedPassword,
  hasFormat,
  isCheckedBy,
  isOfMailOrClient,
  isPasswordFlag,
  isSample,
  isSecretVariable,
} from "./passwords";
import { type Pod, servicesOfPod, takeName } from "./pods";
import { isBackend } from "./roles";
import { type Service, namedTextsOf } from "./service";
import { unsetIn, withoutUnset } from "./variables";

export type Secret =
  | { readonly generate: number }
  | { readonly config: string }
  | { readonly app: string; readonly secret: string };

export interface SecretOptions {
  /** Those of `.env`. */
  readonly variables: ReadonlyMap<string, string>;
  /** Whether the old values are stored. Otherwise, they only tell which uses must stay equal. */
  readonly keepsValues: boolean;
  /** The keys below `apps:` that the stack file has or names. */
  readonly takenKeys: readonly string[];
}

/** One password in one service. */
interface Use {
  readonly service: Service;
  /** Empty within a text or an argument. */
  readonly variable: string;
  readonly value: string;
}

function usesOf(service: Service): readonly Use[] {
  const words = [...service.entrypoint, ...service.command];
  const unnamed = [
    ...namedTextsOf(service).flatMap(([, text]) => text.match(embeddedPassword) ?? []),
    ...words.filter((_, index) => isPasswordFlag(words[index - 1])),
  ];
  return [
    ...[...service.env].filter(([name, value]) => isSecretVariable(name, value)),
    ...unnamed.map((value) => ["", value] as const),
  ].map(([variable, value]) => ({ service, variable, value }));
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export const variableNameOf = (text: string): string =>
  text.replaceAll(/\W+/g, "_").replace(/^\d/, "_$&").toUpperCase();

const configKeyOf = (app: string, name: string): string =>
  `${app}-${name}`
    .toLowerCase()
    .replaceAll(/[-_]+(.?)/g, (_, letter: string) => letter.toUpperCase())
    .slice(0, 60);

/** The secrets of all applications of one compose file. */
export class Secrets {
  /** The old values to store, by their key below `apps:`. */
  public readonly values = new Map<string, string>();
  private readonly byPod = new Map<Pod, Map<string, Secret>>();
  /** The variable of each password in each application. The first application owns it. */
  private readonly holders = new Map<string, Map<Pod, string>>();
  private readonly keysOfFiles = new Map<string, string>();
  private readonly configKeys: Set<string>;
  private readonly keepsValues: boolean;
  private readonly uses: readonly Use[];
  /** The passwords that a server of the file asks of its clients. */
  private readonly checked: ReadonlySet<string>;
  /** Passwords that are long enough to be recognized in any text, the longest first. */
  private readonly distinctive: readonly string[];

  public constructor(pods: readonly Pod[], { variables, keepsValues, takenKeys }: SecretOptions) {
    const services = pods.flatMap(servicesOfPod);
    this.keepsValues = keepsValues;
    this.configKeys = new Set(takenKeys);
    this.uses = services.flatMap(usesOf);
    const hasClient = ({ service, value }: Use): boolean =>
      this.uses.some(
        (otherUse) => otherUse.value === value && otherUse.service.image !== service.image,
      );
    this.checked = new Set(
      this.uses
        .filter(
          (use) =>
            isCheckedBy(use.variable, use.service) && (isBackend(use.service) || hasClient(use)),
        )
        .map(({ value }) => value),
    );
    const entries = [...variables, ...services.flatMap(({ env }) => [...env])];
    const valuesOf = (areSecret: boolean): readonly string[] =>
      entries.flatMap(([name, value]) =>
        isSecretVariable(name, value) === areSecret ? value : [],
      );
    const plain = new Set(valuesOf(false));
    this.distinctive = [...new Set(valuesOf(true))]
      .filter((value) => /^(?=.*[^a-z]).{8}/s.test(value) && !plain.has(value))
      .toSorted((first, second) => second.length - first.length);
  }

  public of(pod: Pod): ReadonlyMap<string, Secret> {
    return this.byPod.get(pod) ?? new Map();
  }

  /**
   * Adds a secret to an application.
   *
   * @param variable that has the value in the compose file; empty within a text
   * @returns its variable, which is `wanted` unless the application already has the secret or that name
   */
  public add(pod: Pod, wanted: string, value: string, variable = ""): string {
    const isLinked = this.isLinked(value, variable);
    const identity = JSON.stringify([value, isLinked || variable || wanted]);
    const holders = this.holders.get(identity) ?? new Map<Pod, string>();
    const known = holders.get(pod);
    if (known !== undefined) return known;
    const name = this.freeName(pod, wanted);
    const [owner] = holders;
    const uses = this.uses.filter(
      (use) => use.value === value && (isLinked || use.variable === variable),
    );
    const isOurs =
      (isLinked && this.checked.has(value)) ||
      (uses.length > 0 && uses.every((use) => acceptsAnyText(use.variable, use.service)));
    const isKept = this.keepsValues && unsetIn(value).length === 0;
    const own = (): Secret =>
      isOurs && !isKept && !hasFormat(value)
        ? { generate: Math.min(128, Math.max(32, withoutUnset(value).length)) }
        : { config: this.newKey(configKeyOf(pod.name, name), isKept ? value : undefined) };
    this.store(pod, name, owner === undefined ? own() : { app: owner[0].name, secret: owner[1] });
    this.holders.set(identity, holders.set(pod, name));
    return name;
  }

  /**
   * Adds an entry of the compose file's `secrets`. All applications get one value.
   *
   * @param value undefined if only the owner has it
   */
  public addFile(pod: Pod, source: string, wanted: string, value: string | undefined): string {
    const name = this.freeName(pod, wanted);
    const key =
      this.keysOfFiles.get(source) ??
      this.newKey(configKeyOf("compose", variableNameOf(source)), value);
    this.keysOfFiles.set(source, key);
    this.store(pod, name, { config: key });
    return name;
  }

  /** Replaces the passwords in a text by references to secrets. */
  public hide(pod: Pod, wanted: string, text: string): string {
    const reference = (value: string): string => `$(${this.add(pod, wanted, value)})`;
    const referred = text.replaceAll(embeddedPassword, (value) => {
      if (value.startsWith("$(")) return value;
      // A URL has the password with escapes, which a generated one does not need.
      const isGenerated =
        !this.keepsValues && this.checked.has(decoded(value)) && !hasFormat(decoded(value));
      return reference(isGenerated ? decoded(value) : value);
    });
    // The clients of MySQL take `-p<password>`.
    const withFlags = referred.replaceAll(/(?<=(?:^|\s)-p["']?)[^\s"']+/g, (value) =>
      this.uses.some((use) => use.value === value) ? reference(value) : value,
    );
    return this.distinctive.reduce(
      (result, value) => result.replaceAll(value, reference),
      withFlags,
    );
  }

  /** Whether all uses of a value must stay equal. A sample such as `changeme` may stand for several passwords. */
  private isLinked(value: string, variable: string): boolean {
    if (!isSample(value) || unsetIn(value).length > 0 || variable === "") return true;
    if (this.checked.has(value)) return !isOfMailOrClient(variable);
    const users = this.uses
      .filter((use) => use.value === value && use.variable !== "")
      .map(({ service }) => service);
    return new Set(users).size === users.length;
  }

  private newKey(wanted: string, value: string | undefined): string {
    const key = takeName(wanted, this.configKeys, "");
    if (value !== undefined) this.values.set(key, value);
    return key;
  }

  private freeName(pod: Pod, wanted: string): string {
    return takeName(wanted, new Set(this.of(pod).keys()), "_");
  }

  private store(pod: Pod, name: string, secret: Secret): void {
    this.byPod.set(pod, (this.byPod.get(pod) ?? new Map<string, Secret>()).set(name, secret));
  }
}
