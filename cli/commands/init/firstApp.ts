import { readyMadeEntries, type ReadyMadeName } from "../../../platform/readyMade/entries";
import { lanNodesOf } from "../../../platform/apps/model/lanAddress";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import type { Interview } from "../../deploy/interview/interview";
import { isNone, refuseIdle } from "./answers";
import type { StackDocument } from "./stackDocument";
import { lanApp } from "./suggestions";

/** Those for a household that need no value of the owner. The drills start the first one at its address. */
const offers = [
  "home-assistant",
  "jellyfin",
  "immich",
  "paperless",
  "nextcloud",
  "syncthing",
  "gitea",
] as const;

/** Offers the applications that pass the checks in this stack. A script gets one only with its option. */
export async function askFirstApp(interview: Interview, document: StackDocument): Promise<void> {
  const { options, dialog } = interview.setting;
  const { sections } = document;
  const isOnTerminal = dialog.prompts !== undefined && options.defaults !== true;
  if (isNone(String(options.app)) || (!isOnTerminal && !interview.has("app"))) return;
  if (lanNodesOf(sections, {}).length === 0) {
    refuseIdle(interview, ["app"], "a node at home");
    return;
  }
  const choices = offers
    .filter((use) => validate({ ...sections, apps: [lanApp(use, sections)] }, features).settings)
    .map((use) => {
      const { title, purpose, tested } = readyMadeEntries[use];
      return {
        value: use,
        label: title,
        hint: `${purpose}${tested ? "" : "; never started in a test"}`,
      };
    });
  const none = { value: "none", label: "None", hint: "docs/applications/ready-made.md lists all" };
  const offered = choices[0]?.value ?? none.value;
  const use = await interview.choice("app", [...choices, none], { offered });
  if (!isNone(use)) document.set(["apps"], [lanApp(use as ReadyMadeName, sections)]);
}
