import { parseDocument } from "yaml";
import { readyMadeEntries, type ReadyMadeName } from "../../../../platform/readyMade/entries";
import { defaultVersions } from "../../../../catalog/images";
import { lanApp } from "../../../../cli/commands/init/suggestions";
import { listIn } from "../../../../cli/deploy/interview/answers";
import { messageOf } from "../../../../base/messageOf";
import { valueAt } from "../../../../base/values";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { features } from "../../../../platform/features";
import { exampleText } from "../../../support/examples";

export interface Choices {
  readonly talosVersion: string;
  /** In addition to Home Assistant. */
  readonly apps: readonly ReadyMadeName[];
}

const isReadyMade = (name: string): name is ReadyMadeName => Object.hasOwn(readyMadeEntries, name);

/** Reads the variables TALOS_VERSION and APPS. @throws Error for a wrong value */
export function choicesIn({ TALOS_VERSION = "", APPS = "" }: NodeJS.ProcessEnv): Choices {
  const talosVersion = (TALOS_VERSION || defaultVersions.talos).replace(/^v?/, "v");
  if (!/^v\d+\.\d+\.\d+$/.test(talosVersion)) {
    throw new Error(
      `TALOS_VERSION: expected a release, got '${TALOS_VERSION}'. Fix: TALOS_VERSION=${defaultVersions.talos}`,
    );
  }
  const names = [...new Set(listIn(APPS))].filter((name) => name !== "home-assistant");
  const unknown = names.find((name) => !isReadyMade(name));
  if (unknown === undefined) return { talosVersion, apps: names.filter(isReadyMade) };
  throw new Error(
    `APPS: expected names of docs/applications/ready-made.md, got '${unknown}'. Fix: APPS=jellyfin,gitea`,
  );
}

/** The stack file with the choices of the variables. */
export function withChoices(text: string, { talosVersion, apps }: Choices): string {
  const file = parseDocument(text);
  if (talosVersion !== defaultVersions.talos)
    file.setIn(["config", "hybrid:cluster", "talosVersion"], talosVersion);
  const nodes = valueAt(file.toJS(), "config", "hybrid:nodes");
  for (const use of apps)
    file.addIn(["config", "hybrid:apps"], file.createNode(lanApp(use, { nodes })));
  return file.toString();
}

/** The stack file of the drill exists only after the installation, so an example stands in. @throws Error with its problems */
export function requireDeployable(choices: Choices): void {
  const first = "  hybrid:apps: [{ use: home-assistant, hostname: house.example.org }]\n";
  const text = withChoices(exampleText("machine") + first, choices);
  try {
    parseSettings(text, undefined, undefined, undefined, features);
  } catch (cause) {
    throw new Error(
      `TALOS_VERSION and APPS: expected values that need no further setting, got '${choices.talosVersion}' and '${choices.apps.join()}'. Fix: leave out the value that causes this:\n${messageOf(cause)}`,
      { cause },
    );
  }
}
