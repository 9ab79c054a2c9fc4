import path from "node:path";
import { flavors } from "../../components/vault/flavors";
import { clientVariables } from "../../components/vault/initializationJob";
import { systemCaFile } from "../../components/vault/seal";
import { directories, vaultConfiguration } from "../../components/vault/serverConfiguration";
import type { Settings } from "../../config/schema";
import { vaultSchema } from "../../config/vaultSchema";
import { toolDirectory } from "../../simulation/installation";
import { programNames } from "../controlPlane/programs";
import type { Needs } from "../daemons/prerequisites";
import { runCommands, type Variables } from "../runbooks/runCommands";

export const vaultNeeds: Needs = {
  commands: { nsenter: "util-linux", openssl: "openssl" },
  files: { [systemCaFile]: "ca-certificates" },
  programs: ["vault", "kubectl", "talos-config", ...programNames],
};

/** OpenBao cannot be built from its Go module. */
export const flavor = flavors.vault;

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

/** The external Vault unseals the servers and is the OIDC provider. */
export const autoUnsealed = (clientId: string): Settings["vault"] =>
  vaultSchema.parse({
    flavor: "vault",
    unseal: { by: "transit", address: externalVault.url, keyName: "hybrid" },
    oidc: { issuer: `${externalVault.url}/v1/identity/oidc/provider/default`, clientId, groups },
  });
export const shamirUnsealed = vaultSchema.parse({ flavor: "vault", unseal: { by: "shamir" } });

/** The configuration of a pod, except for the paths and the registration with Kubernetes. */
export const serverConfiguration = (settings: Settings["vault"], data: string): string =>
  vaultConfiguration(settings)
    .replaceAll(directories.tls, at("tls"))
    .replace('"/vault/data"', `"${data}"`)
    .replace('service_registration "kubernetes" {}\n', "");

const clientEnvironment = {
  ...Object.fromEntries(clientVariables(flavor).map(({ name, value }) => [name, value])),
  VAULT_CACERT: at("tls", "ca.crt"),
  PATH: `${toolDirectory}:${process.env["PATH"] ?? ""}`,
  HOME: directory,
  WORK: directory,
  MEMORY: jobDirectories.memory,
};

/** Runs commands in the environment of a client pod. @returns the output */
export const runStep = (commands: string, variables: Variables = {}): Promise<string> =>
  runCommands(commands, { ...clientEnvironment, ...variables });
