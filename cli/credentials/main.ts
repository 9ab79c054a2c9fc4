import { chmodSync, writeFileSync } from "node:fs";
import { administratorValidity } from "../../components/certificates/validity";
import { loadSettings } from "../../config/stackSettings";
import { features } from "../../features";
import { runMain } from "../shared/command";
import { exportState, filesFromState } from "./fromState";

/*
 * `make credentials STACK=prod` writes kubeconfig and talosconfig with new client certificates. They are
 * signed with the authorities in the state, so the command works without a node or a valid certificate.
 */

function writePrivateFile(file: string, text: string): void {
  writeFileSync(file, text, { mode: 0o600 });
  // `mode` applies to new files only.
  chmodSync(file, 0o600);
}

runMain(async () => {
  const stack = process.argv[2] ?? "prod";
  const settings = loadSettings(".", stack, features);
  const now = new Date();
  const files = await filesFromState(stack, settings, await exportState(stack), now);
  writePrivateFile("kubeconfig", files.kubeconfig);
  writePrivateFile("talosconfig", files.talosconfig);
  const end = administratorValidity(now).notAfter.toISOString().slice(0, 10);
  console.log(`wrote kubeconfig and talosconfig; their client certificates are valid until ${end}`);
  return 0;
});
