import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import {
  type InitializationArgs,
  initializationCommand,
  initializationFiles,
} from "../../../components/vault/initializationScript";
import { hangSeconds } from "../../support/hang";

/**
 * Fake `bao` client that records every call and keeps its state in files: `initialized`, `root` while the
 * root token is valid, `login` once the job can log in, and the failures that a test sets with
 * `JobPod.set`.
 */
const client = String.raw`#!/bin/sh
state=$STATE
echo "$*" >>"$state/calls"
case "$1 $2" in
"status "*)
  case "$*" in *"$(cat "$state/silent" 2>/dev/null || echo nobody)"*) exit 1 ;; esac
  if [ -e "$state/initialized" ]; then
    printf '{\n  "initialized": true,\n  "leader_address": "https://a:8200"\n}\n'; exit 0
  fi
  printf '{\n  "initialized": false\n}\n'; exit 2 ;;
"operator init")
  touch "$state/initialized"; echo valid >"$state/root"
  printf '{\n  "recovery_keys_b64": [\n    "recovery"\n  ],\n  "root_token": "root-token"\n}\n' ;;
"token lookup")
  if [ -e "$state/lookup-error" ]; then rm "$state/lookup-error"; echo "Code: 500. Errors:" >&2; exit 2; fi
  [ "$BAO_TOKEN" = root-token ] && [ -e "$state/root" ] && exit 0
  echo "Code: 403. Errors:" >&2; exit 2 ;;
"token revoke")
  [ "$BAO_TOKEN" = root-token ] && rm -f "$state/root"
  if [ -e "$state/revoke-timeout" ]; then rm "$state/revoke-timeout"; exit 2; fi ;;
"delete "*) echo "$BAO_TOKEN $2" >>"$state/deletions" ;;
"read "*) [ -e "$state/entries/$(echo "$3 $2" | tr '/ ' '__')" ] ;;
"write -field=token") [ -e "$state/login" ] || exit 2; echo job-token ;;
"write "*)
  [ -n "$BAO_TOKEN" ] || exit 2
  echo "$BAO_TOKEN $2" >>"$state/writes"
  if [ "$BAO_TOKEN $2" = "job-token break-glass/recovery-key" ]; then exit 2; fi
  if [ "$2" = break-glass/recovery-key ]; then cp "$(echo "$3" | sed 's/.*@//')" "$state/recovery"; fi
  if [ "$2" = auth/kubernetes/role/configuration ]; then touch "$state/login"; fi
  if [ "$2" = "$(cat "$state/failing-path" 2>/dev/null)" ]; then rm "$state/failing-path"; exit 1; fi ;;
*) exit 64 ;;
esac
`;

/**
 * Fake `sleep`, which changes the state instead of waiting. On the second call, a silent server responds
 * and the key holders initialize Vault. On the fourth call, they provide the root token.
 */
const sleepScript = String.raw`#!/bin/sh
count=$(cat "$STATE/waits" 2>/dev/null || echo 0)
echo $((count + 1)) >"$STATE/waits"
if [ "$count" -ge 1 ]; then rm -f "$STATE/silent"; fi
if [ -e "$STATE/key-holders" ]; then
  if [ "$count" -eq 1 ]; then touch "$STATE/initialized"; fi
  if [ "$count" -eq 3 ]; then cp "$STATE/key-holders" "$STATE/../memory/result.json"; fi
fi
`;

/**
 * Runs the script of the initialization job against the fake client. Its files persist like the pod's
 * volumes.
 */
export class JobPod {
  readonly #directory = mkdtempSync(path.join(tmpdir(), "hybrid-vault-job-"));

  public constructor(args: Omit<InitializationArgs, "directories" | "accountTokenFile">) {
    for (const name of ["bin", "files", "memory", "state", "state/entries"])
      mkdirSync(this.at(name));
    writeFileSync(this.at("bin", args.flavor.binary), client, { mode: 0o700 });
    writeFileSync(this.at("bin", "sleep"), sleepScript, { mode: 0o700 });
    const { directories } = this;
    const accountTokenFile = this.at("account-token");
    const files = initializationFiles({ ...args, directories, accountTokenFile });
    for (const [name, text] of Object.entries(files)) writeFileSync(this.at("files", name), text);
  }

  private at(...names: readonly string[]): string {
    return path.join(this.#directory, ...names);
  }

  private get directories(): InitializationArgs["directories"] {
    return { files: this.at("files"), secrets: "/nowhere", memory: this.at("memory") };
  }

  /** Creates a state file of the fake client. */
  public set(name: string, text = ""): void {
    writeFileSync(this.at("state", name), text);
  }

  public read(name: string): string {
    const file = this.at("state", name);
    return existsSync(file) ? readFileSync(file, "utf8") : "";
  }

  /** Token and path of each delete request. */
  public get deletions(): readonly string[] {
    return this.read("deletions").split("\n").filter(Boolean);
  }

  /** Token and path of each write request. */
  public get writes(): readonly string[] {
    return this.read("writes").split("\n").filter(Boolean);
  }

  public hasMemoryFile(file: string): boolean {
    return existsSync(this.at("memory", file));
  }

  /** Runs the container of the job until it exits. */
  public run(): { readonly code: number | null; readonly output: string } {
    const [command = "", ...args] = initializationCommand({ directories: this.directories });
    const { status, stdout, stderr } = spawnSync(command, args, {
      encoding: "utf8",
      env: { PATH: `${this.at("bin")}:/usr/bin:/bin`, STATE: this.at("state") },
      timeout: hangSeconds * 1_000,
    });
    return { code: status, output: `${stdout}${stderr}` };
  }

  public remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
