import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { command } from "../cli/base/command/runMain";
import { messageOf } from "../base/messageOf";
import { projectDirectory } from "../base/root";
import { claimDrillDirectory } from "./drillLabs";
import { labDirectory } from "./lab";
import { takeDown } from "./takeDown";

/* `hybrid lab down` */

const say = (text: string): void => {
  process.stdout.write(text);
};

/** Removes the labs of killed drills. A drill that runs keeps its lab. */
async function removeDrills(): Promise<void> {
  const drills = path.join(projectDirectory(), ".lab", "drills");
  for (const name of existsSync(drills) ? readdirSync(drills) : []) {
    try {
      const release = await claimDrillDirectory(path.join(drills, name));
      release();
      say(`removed the lab of the drill ${name}\n`);
    } catch (error) {
      say(`${messageOf(error)}\n`);
    }
  }
}

command(async () => {
  await removeDrills();
  return takeDown({ directory: labDirectory, say });
});
