import path from "node:path";
import { textOrEmpty, valueAt } from "../../../base/values";
import { withFilesBeside } from "../../../config/file/filesBeside";
import {
  insecureVariables,
  rootsFile,
  writeRoots,
} from "../../../config/model/network/providerTrust";
import { features } from "../../../platform/features";
import type { StackContext } from "../context";
import { readStack } from "../readStack";

type Place = Pick<StackContext, "directory" | "stack">;

/** A restore edits the stack file, so it is read for each run. Empty without a root. */
function rootIn({ directory, stack }: Place): string {
  try {
    const { sites } = readStack(directory, path.basename(stack), features).sections;
    const { sections } = withFilesBeside(directory, { sites });
    return textOrEmpty(valueAt(sections, "sites", "home", "proxmox", "ca"));
  } catch {
    // The engine reports the faults of the stack file.
    return "";
  }
}

/** The environment in which the provider verifies Proxmox VE as the stack file states. */
export function withProxmoxRoot(place: Place, env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const ca = rootIn(place);
  return {
    ...env,
    ...Object.fromEntries(insecureVariables.map((name) => [name, undefined])),
    ...(ca && { SSL_CERT_FILE: writeRoots(rootsFile(place.directory, place.stack), ca, env) }),
  };
}
