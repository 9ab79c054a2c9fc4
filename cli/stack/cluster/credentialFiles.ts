import { existsSync } from "node:fs";
import path from "node:path";
import type { StackContext } from "../context";

export type CredentialsKind = "kubeconfig" | "talosconfig";

/** Where a project keeps the administrator's file of a stack. */
export const credentialsFile = (stack: string, kind: CredentialsKind): string =>
  path.join("keys", `${stack}.${kind}`);

/** The files of `$KUBECONFIG` or `$TALOSCONFIG`; or else that of the stack in `keys/`; or else the one in the project. */
export function filesFor(
  { directory, stack }: Pick<StackContext, "directory" | "stack">,
  kind: CredentialsKind,
): string {
  const own = credentialsFile(stack, kind);
  const given = process.env[kind.toUpperCase()] ?? "";
  if (given !== "") return given;
  return existsSync(path.join(directory, own)) ? own : kind;
}
