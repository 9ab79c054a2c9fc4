import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { refreshCommand } from "../../../components/machines/movedVms";
import { type Json, objectAt, objectsAt, textAt } from "../../../config/json";
import { resourceType } from "../../../config/resourceTypes";
import { readStackFile } from "../../../config/stackFile";
import { parseSection, parseStackFile } from "../../../config/stackText";
import { policyKey } from "../../../policies/engine/stackFileLine";
import type { Plan } from "../guard/plan";
import { readPlan } from "../guard/readPlan";
import { previewReport } from "../preview/report";
import { policyPack, runEngine } from "../../stack/state/runEngine";
import type { UpContext } from "./context";
import { refresh } from "./refresh";

export interface Preview {
  /** As `hybrid preview --live` prints it. */
  readonly report: string;
  /** Absent if the program or the policy pack rejects the stack. */
  readonly plan?: Plan;
  /** Names of the stack outputs that change. */
  readonly changedOutputs: readonly string[];
  readonly warnings: readonly string[];
}

/** Only a saved plan shows that a secret output changes. */
function changedOutputs(savedPlan: Json): readonly string[] {
  const [, stack] =
    Object.entries(objectAt(savedPlan, "resourcePlans")).find(
      ([, resource]) => textAt(resource, "goal", "type") === resourceType.stack,
    ) ?? [];
  const diff = objectAt(stack, "goal", "outputDiff");
  return [
    ...Object.keys({ ...objectAt(diff, "adds"), ...objectAt(diff, "updates") }),
    ...((diff["deletes"] ?? []) as readonly string[]),
  ];
}

const warningsOf = (digest: Json): readonly string[] =>
  objectsAt(digest, "diagnostics")
    .filter((diagnostic) => diagnostic["severity"] === "warning")
    .map((diagnostic) => textAt(diagnostic, "message").trim())
    // The output `custom` is undefined if an asynchronous function returns nothing.
    .filter((message) => !message.includes("Undefined value ("));

/** One run of the engine gives the events for the report, the JSON for the plan guard, and the saved plan. */
async function runPreview(context: UpContext, folder: string): Promise<Preview> {
  const { directory, stack, settings, run, logFile, interruption } = context;
  const file = (name: string): string => path.join(folder, `${name}.json`);
  const read = (name: string): string =>
    existsSync(file(name)) ? readFileSync(file(name), "utf8") : "";
  const args = ["preview", ...policyPack, "--json", "--show-sames"];
  const { config } = parseStackFile(readStackFile(directory, stack));
  const digest = openSync(file("digest"), "w");
  const result = await runEngine(
    { stack, run, logFile },
    [...args, "--event-log", file("events"), "--save-plan", file("plan")],
    {
      stdio: ["ignore", digest, "pipe"],
      env: {
        ...process.env,
        PULUMI_DEBUG_COMMANDS: "true",
        PULUMI_ENABLE_STREAMING_JSON_PREVIEW: "false",
      },
    },
  ).finally(() => {
    closeSync(digest);
  });
  interruption.throwIfAborted();
  const policy = objectAt(parseSection(config[policyKey]) as Json | undefined);
  const report = previewReport(stack, read("events"), policy, settings.features, settings);
  if (result.code !== 0) {
    // Without a finding among the events, the engine itself has explained why it stopped.
    const own = report.includes("REJECTED") ? [] : [result.output.trim() || read("digest")];
    return { report: [report, ...own].join("\n").trim(), changedOutputs: [], warnings: [] };
  }
  return {
    report,
    plan: readPlan(read("digest")),
    changedOutputs: changedOutputs(JSON.parse(read("plan")) as Json),
    warnings: warningsOf(JSON.parse(read("digest")) as Json),
  };
}

/** Previews the changes to the running stack, with the policy pack. */
export function livePreview(context: UpContext): Promise<Preview> {
  return context.progress.phase("previewing", async () => {
    context.interruption.throwIfAborted();
    const folder = mkdtempSync(path.join(tmpdir(), "hybrid-up-"));
    try {
      return await runPreview(context, folder);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
}

/**
 * Stores the host of each VM that the preview reports as moved. The provider would send its requests to the old one.
 *
 * @returns whether the state has changed
 */
export async function refreshMovedVms(context: UpContext, { report }: Preview): Promise<boolean> {
  const { stack, settings, progress } = context;
  const moved = settings.nodes
    .map(({ name }) => name)
    .filter((name) => report.includes(refreshCommand(name, stack)));
  if (moved.length === 0) return false;
  await refresh(
    context,
    "refreshing the VMs that have moved",
    moved.map((name) => `**:VmLegacy::${name}`),
    "docs/runbooks/proxmox-hosts.md#a-vm-has-moved",
  );
  progress.say(`stored the new Proxmox host of ${moved.join(", ")}`);
  return true;
}
