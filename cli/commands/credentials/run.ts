import { existsSync } from "node:fs";
import type { Invocation } from "../../stack/command";
import { writeCredentials } from "../../stack/cluster/credentials";
import { loginFile } from "../../stack/cluster/loginKubeconfig";

export async function run({ stack }: Pick<Invocation, "stack">): Promise<number> {
  const end = await writeCredentials(".", stack);
  console.log(`wrote kubeconfig and talosconfig; their client certificates are valid until ${end}`);
  if (existsSync(loginFile)) {
    console.log(`wrote ${loginFile}, which has no secret: give it to people (docs/kubectl.md)`);
  }
  return 0;
}
