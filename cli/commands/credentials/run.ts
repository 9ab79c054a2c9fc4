import { existsSync } from "node:fs";
import path from "node:path";
import { writeCredentials } from "../../stack/cluster/credentials";
import { loginFile } from "../../stack/cluster/loginKubeconfig";
import type { Invocation } from "../../stack/command";

export async function run(context: Invocation): Promise<number> {
  const { print } = context.terminal;
  const end = await writeCredentials(context);
  print(`wrote kubeconfig and talosconfig; their client certificates are valid until ${end}`);
  if (existsSync(path.join(context.directory, loginFile)))
    print(
      `wrote ${loginFile}, which has no secret: give it to people (docs/features/login.md#kubectl-and-vault-by-person)`,
    );
  return 0;
}
