import type { AppSettings } from "../section";
import { vpnSecrets } from "./vpn";
import { modelKeySecret } from "../../../config/model/cluster/modelKey";

export type SecretSource = NonNullable<AppSettings["secrets"]>[string];

/** A secret variable of one container. */
export interface AppSecret {
  /** Its path in the entry, such as `containers[0].secrets.TOKEN`. */
  readonly path: string;
  readonly variable: string;
  readonly source: SecretSource;
  /** Its key in the Secret of the program, or in that of Vault. */
  readonly key: string;
}

/** Whether External Secrets creates the value. The program never sees it. */
export const isFromVault = (source: SecretSource): boolean =>
  "vault" in source || "inference" in source;

/** Containers can give one name to different values, so only the keys of the main container are its variables. */
export function secretKey(variable: string, source: SecretSource, isOfMain: boolean): string {
  if ("vault" in source) return source.vault;
  if ("inference" in source) return modelKeySecret.key;
  if (isOfMain) return variable;
  if ("generate" in source) return `generated.${variable}`;
  if ("config" in source) return `config.${source.config}`;
  return "bcrypt" in source ? `bcrypt.${source.bcrypt}` : `app.${source.app}.${source.secret}`;
}

type Holder = Pick<AppSettings, "secrets" | "containers" | "setup" | "vpn">;

/** The variables with a generated value. */
export const generatedVariables = (app: Holder): readonly string[] => [
  ...new Set(
    secretsOf(app).flatMap((secret) => ("generate" in secret.source ? secret.variable : [])),
  ),
];

/** The secrets of all containers of an application; first those of the main one. */
export function secretsOf({ secrets, containers, setup, vpn }: Holder): readonly AppSecret[] {
  const maps = [
    ["", secrets] as const,
    ...(containers ?? []).map(
      (container, index) => [`containers[${index}].`, container.secrets] as const,
    ),
    ...(setup ?? []).map((step, index) => [`setup[${index}].`, step.secrets] as const),
    ["vpn.", vpn && vpnSecrets(vpn)] as const,
  ];
  return maps.flatMap(([prefix, map = {}]) =>
    Object.entries(map).map(([variable, source]) => ({
      path: `${prefix}secrets.${variable}`,
      variable,
      source,
      key: secretKey(variable, source, prefix === ""),
    })),
  );
}
