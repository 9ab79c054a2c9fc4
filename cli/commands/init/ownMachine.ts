import { askHardware, askMachine, lanOf } from "../../deploy/interview/machine";
import type { Interview } from "../../deploy/interview/interview";
import type { StackContext } from "../../stack/context";
import { setHomeSite } from "./homeNetwork";
import type { StackDocument } from "./stackDocument";

/** Reads the machine and its LAN. */
export async function askOwnMachine(
  interview: Interview,
  document: StackDocument,
  readHardware: StackContext["readHardware"],
): Promise<void> {
  for (const { index, machine: _example, ...node } of document.nodesAt("home")) {
    const found = await askHardware(interview, readHardware);
    for (const [key, value] of Object.entries(await askMachine(interview, found, node)))
      document.set(["nodes", index, key], value);
    setHomeSite(document, lanOf(found.address, found.hardware));
  }
}
