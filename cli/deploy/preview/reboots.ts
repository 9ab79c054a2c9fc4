import { isObject, numberAt, textAt } from "../../../base/json";
import { isServerOrVm, resourceType } from "../../../base/pulumi/resourceTypes";
import { patchesOf } from "../../../config/deployed/state/nodes";
import { changeNames, changesAtBoot } from "../../../config/model/nodes/bootSettings";
import {
  isRebootingTalos,
  needsReboot,
  restartsBy,
} from "../../../components/talosNode/gate/restarts";
import type { PreviewedChange, PreviewEvents } from "./events";

/* What a plan does to running nodes: which of them reboot, and what waits for a later reboot. */

const texts = {
  reboots: (name: string) => `${name} reboots, which stops its applications for some minutes`,
  refuses: (name: string) =>
    `${name} refuses its machine config, which needs a reboot, until you set gpu.allowReboot`,
  perhaps: (name: string) => `${name} may reboot`,
} as const;

type Outcome = keyof typeof texts | "runs";

function outcomeOfConfig({ before, after, patchEdit }: PreviewedChange): Outcome {
  const [old, next] = [patchesOf(before), patchesOf(after)];
  if (patchEdit?.reboots ?? needsReboot(old, next))
    return textAt(after, "applyMode") === "no_reboot" ? "refuses" : "reboots";
  const isRebooting = isRebootingTalos(next) ?? isRebootingTalos(old);
  // A preview hides a secret patch, and does not know all others.
  const isReadable = next.length > 0 && [...old, ...next].every(isObject);
  return isRebooting === false || isReadable || patchEdit !== undefined ? "runs" : "perhaps";
}

/** Undefined for a change of something else than a running node. */
function outcomeOf(change: PreviewedChange): Outcome | undefined {
  const { type, properties, before, after } = change;
  if (type === resourceType.configurationApply) return outcomeOfConfig(change);
  if (!isServerOrVm(type)) return undefined;
  const inputs = properties.map((path) => path.replace(/[.[].*/, ""));
  if (inputs.includes("serverType")) return "reboots";
  return restartsBy(type, after, inputs, before).length > 0 ? "perhaps" : "runs";
}

const byNode = (changes: readonly PreviewedChange[]) =>
  [...Map.groupBy(changes, ({ name }) => name)].toSorted(([left], [right]) =>
    left.localeCompare(right),
  );

/** A line for each node that reboots or may reboot, or else one that says that none does. */
export function rebootLines(updates: readonly PreviewedChange[]): readonly string[] {
  const ofNodes = updates.filter((change) => outcomeOf(change) !== undefined);
  // The plan lists a replaced machine elsewhere.
  const isReplaced = ({ operation }: PreviewedChange): boolean => operation === "replace";
  const lines = byNode(ofNodes).flatMap(([name, own]) => {
    const outcomes = own.map((change) => (isReplaced(change) ? "perhaps" : outcomeOf(change)));
    const worst = (["refuses", "reboots", "perhaps"] as const).find((outcome) =>
      outcomes.includes(outcome),
    );
    return worst === undefined ? [] : texts[worst](name);
  });
  return ofNodes.length > 0 && lines.length === 0 ? ["no node reboots"] : lines;
}

function waitingOf(change: PreviewedChange): readonly string[] {
  const { type, before, after } = change;
  if (type === resourceType.configurationApply) {
    if (outcomeOf(change) !== "runs") return [];
    return change.patchEdit?.waiting ?? changesAtBoot(patchesOf(before), patchesOf(after));
  }
  if (type !== resourceType.homeVm) return [];
  const changed = (name: (value: number) => string, ...keys: readonly string[]) =>
    numberAt(before, ...keys) === numberAt(after, ...keys) ? [] : [name(numberAt(after, ...keys))];
  return [
    ...changed(changeNames.memory, "memory", "dedicated"),
    ...changed(changeNames.cores, "cpu", "cores"),
  ];
}

/** What the deployment stores, and only a later reboot puts into effect. */
export function waitingLines({ changes }: PreviewEvents, stack: string): readonly string[] {
  const rows = byNode(changes.filter(({ operation }) => operation === "update"))
    .map(([name, own]) => ({ name, text: own.flatMap(waitingOf).toSorted().join(", ") }))
    .filter(({ text }) => text !== "");
  if (rows.length === 0) return [];
  return [
    ...[...Map.groupBy(rows, ({ text }) => text)].map(
      ([text, own]) => `${own.map(({ name }) => name).join(", ")}: ${text}`,
    ),
    `To apply that afterwards, one node at a time: hybrid upgrade --stack ${stack}`,
  ];
}
