import path from "node:path";
import { activeUrl, type Flavor, flavors } from "../../../../../components/vault/flavors";
import { systemCaFile } from "../../../../../components/vault/seal";
import {
  directories,
  vaultConfiguration,
} from "../../../../../components/vault/serverConfiguration";
import type { Settings } from "../../../../../config/sections/settings";
import { vaultSchema } from "../../../../../config/sections/vault";
import { toolDirectory } from "../../../../../simulation/installation";
import { programNames } from "../../../../../lab/controlPlane/programs";
import type { Needs } from "../prerequisites";
import { runCommands, type Variables } from "../../../harness/runbooks/runCommands";
import { forHashiCorpVault } from "../../../harness/runbooks/services";

export const vaultNeeds = ({ binary }: Flavor): Needs => ({
  commands: { nsenter: "util-linux", openssl: "openssl" },
  files: { [systemCaFile]: "ca-certificates" },
  programs: [binary, "kubectl", "talos-config", ...programNames],
});

/** Of all servers of this process. A drill chooses it before it starts one. */
export let flavor: Flavor = flavors.openbao;
export function chooseFlavor(chosen: Flavor): void {
  flavor = chosen;
}

/** Contains all files of the drill. */
export const directory = "/run/vault";
export const at = (...names: readonly string[]): string => path.join(directory, ...names);
/** Volumes of the initialization job. */
export const jobDirectories = {
  files: at("job", "files"),
  secrets: at("job", "secrets"),
  memory: at("job", "memory"),
};

export const externalVault = { host: "keys.drill.test", url: "https://keys.drill.test:8200" };
/** With this token, the servers request their unseal key from the external Vault. */
export const sealToken = "seal-token";
/** OIDC groups by their role. */
export const groups = { admin: ["owners"], editor: ["developers"], viewer: ["family"] };

/** The external Vault is the OIDC provider. It unseals HashiCorp Vault, which has no static seal. */
export const autoUnsealed = (clientId: string): Settings["vault"] =>
  vaultSchema.parse({
    ...(flavor.name === "vault" && { flavor: "vault", unseal: transitUnsealed().unseal }),
    oidc: { issuer: `${externalVault.url}/v1/identity/oidc/provider/default`, clientId, groups },
  });
export const transitUnsealed = (): Settings["vault"] =>
  vaultSchema.parse({
    flavor: flavor.name,
    unseal: { by: "transit", address: externalVault.url, keyName: "hybrid" },
  });
export const shamirUnsealed = (): Settings["vault"] =>
  vaultSchema.parse({ flavor: flavor.name, unseal: { by: "shamir" } });

/** The configuration of a pod, except for the paths and the registration with Kubernetes. */
export const serverConfiguration = (settings: Settings["vault"], data: string): string =>
  vaultConfiguration(settings)
    .replaceAll(directories.tls, at("tls"))
    .replaceAll(directories.seal, at("seal"))
    .replace(`"${flavor.directory}/data"`, `"${data}"`)
    .replace('service_registration "kubernetes" {}\n', "");

/** OpenBao also reads Vault's variables, unless its own are set. */
export function dropOwnVariables(): void {
  for (const name of Object.keys(process.env).filter((one) => /^(BAO|VAULT)_/.test(one))) {
    Reflect.deleteProperty(process.env, name);
  }
}

const clientEnvironment = {
  VAULT_CACERT: at("tls", "ca.crt"),
  PATH: `${toolDirectory}:${process.env["PATH"] ?? ""}`,
  HOME: directory,
  WORK: directory,
  MEMORY: jobDirectories.memory,
};

/** Runs commands in the environment of a client pod. @returns the output */
export const runStep = (commands: string, variables: Variables = {}): Promise<string> =>
  runCommands(flavor.name === "vault" ? forHashiCorpVault(commands) : commands, {
    VAULT_ADDR: activeUrl(flavor),
    ...clientEnvironment,
    ...variables,
  });
