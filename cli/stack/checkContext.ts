import type { StackContext } from "./context";

/** What the checks of a stack use. */
export type CheckContext = Pick<
  StackContext,
  | "directory"
  | "stack"
  | "now"
  | "settings"
  | "secrets"
  | "state"
  | "run"
  | "pulumi"
  | "administrator"
  | "bucket"
  | "hetzner"
  | "proxmox"
>;
