import path from "node:path";
import { messageOf } from "../../../../base/messageOf";
import { logs, problemsOf, runDrill } from "../../harness/drill";
import { choicesIn } from "./choices";
import { Machine, openHomeNetwork } from "./machine";
import { followGettingStarted } from "./steps";
import { Workstation } from "./workstation";

/* `main.ts <directory with the ISO and the clone>`: the part of the drill `official` that runs in its namespaces. */

const [directory = ""] = process.argv.slice(2);
const owner = new Workstation(path.join(directory, "home"));

/** All output takes this way. */
function say(text: string): void {
  process.stdout.write(owner.secrets.hide(text));
}

async function main(): Promise<number> {
  await openHomeNetwork();
  const machine = new Machine(directory);
  const clone = path.join(directory, "clone");
  const { signal } = new AbortController();
  const home = { ...choicesIn(process.env), machine, owner, clone, signal };
  const drill = { name: "official", description: "", run: followGettingStarted };
  const problems = problemsOf(await runDrill(drill, home, say));
  if (problems.length === 0) return 0;
  const prefix = path.join(logs, drill.name);
  await owner.writeLogs(prefix, { console: machine.console() }).finally(() => {
    say(`\n${problems.join("\n")}\n`);
  });
  say(`The logs for a report are ${prefix}*\n`);
  return 1;
}

void main()
  .catch((error: unknown) => {
    say(`${messageOf(error)}\n`);
    return 1;
  })
  // The end of this process ends the VM and the router.
  .then((code) => process.stdout.write("", () => process.exit(code)));
