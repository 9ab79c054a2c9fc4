import { objectsAt } from "../../../config/json";
import type { Settings } from "../../../config/schema";
import { extended, type RunProgram } from "../../stack/context";
import { createContext } from "../../stack/createContext";
import { readObject } from "../../stack/cluster/apiObjects";
import { ensurePassphrase } from "../../stack/passphrase";
import type { Wanted } from "../../stack/wantedSettings";
import { ensureTools } from "../../base/tools/ensureTools";
import type { BackupContext } from "./holder";

/** The reading of the stack file that fits the cluster. */
export async function deployedSettings(
  { settings, withoutPostgres }: Wanted,
  cluster: BackupContext["cluster"],
): Promise<Settings> {
  if (withoutPostgres === undefined) return settings;
  const clusters = await readObject(cluster, "/apis/postgresql.cnpg.io/v1/clusters");
  return objectsAt(clusters, "items").length > 0 ? settings : withoutPostgres;
}

type Given = Pick<BackupContext, "directory" | "stack" | "cluster" | "kubeconfig" | "interruption">;

/** It gets Pulumi, the passphrase and rclone when a holder needs them, so that a role in the cluster can be enough. */
export function backupContext(given: Given, settings: Settings): BackupContext {
  const { directory, stack, interruption } = given;
  const doctor = createContext(directory, stack, settings);
  let secrets: ReturnType<BackupContext["secrets"]> | undefined;
  const readSecrets = async (): ReturnType<BackupContext["secrets"]> => {
    await ensureTools(["pulumi"], interruption);
    await ensurePassphrase(directory, stack, interruption);
    return doctor.secrets();
  };
  return extended(doctor, {
    ...given,
    secrets: () => (secrets ??= readSecrets()),
    run: (async (command, ...rest) => {
      if (command === "rclone" || command === "kubectl") await ensureTools([command], interruption);
      return doctor.run(command, ...rest);
    }) satisfies RunProgram,
  });
}
