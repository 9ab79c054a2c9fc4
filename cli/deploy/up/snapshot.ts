// @lazyImports
import { appendFileSync } from "node:fs";
import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import {
  diskImageUrl,
  nodeSchematic,
  type Schematic,
  snapshotSelector,
} from "../../../components/talosNode/machineConfig/schematic";
import { FixableError } from "../../../base/fixableError";
import { type Json, textAt } from "../../../base/json";
import { messageOf } from "../../../base/messageOf";
import { hasSite } from "../../../config/model/nodes/topology";
import type { RunResult } from "../../../base/processes";
import type { Settings } from "../../../config/sections/settings";
import { curlCommand, jsonBody, sendRequest } from "../../base/http/request";
import { extended } from "../../stack/context";
import { plannedSettings } from "../../stack/state/clusterVersions";
import type { UpContext } from "./context";
import { idsOf, removeTemporaryServers, uploadLabel } from "./temporaryServers";

const uploader = "hcloud-upload-image";

/**
 * Where Hetzner sells the uploader's server type. A snapshot serves all locations, but only servers whose disk
 * is at least as large as that of its source, so another type is no substitute.
 */
const locations = ["fsn1", "nbg1", "hel1"];

/** Time for a request that the stopped uploader has sent. */
const creationMilliseconds = 10_000;

/** Whether the program looks up a snapshot by its labels. */
export function needsSnapshot(settings: Settings): boolean {
  if (!hasSite(settings, "vps")) return false;
  const { image } = settings.sites.vps;
  return image.source === "snapshot" && image.id === undefined;
}

/** The Image Factory builds images only for schematics that it knows. */
async function register({ document, id }: Schematic): Promise<void> {
  const factory = process.env["HYBRID_IMAGE_FACTORY"] ?? "https://factory.talos.dev";
  const address = `${factory}/schematics`;
  try {
    const request = { method: "POST", body: document, contentType: "application/yaml" } as const;
    const response = await sendRequest(address, request);
    if (response.status >= 400) throw new Error(`HTTP ${response.status} ${response.body.trim()}`);
    const registered = textAt(jsonBody(address, response) as Json, "id");
    if (registered !== id) throw new Error(`expected the id ${id}, got "${registered}"`);
  } catch (error) {
    throw new FixableError(
      `the Image Factory did not register the schematic: ${messageOf(error)}`,
      `run the command again once this works: ${curlCommand(address)}`,
      { cause: error },
    );
  }
}

/** The uploader logs `# Step 2: Creating Server`, in colour, with attributes after it. */
const lastStep = (output: string): string | undefined =>
  [...output.matchAll(/# Step \d+: ([\w ,]+)/g)].at(-1)?.[1]?.toLowerCase();

/** Runs the uploader once. It leaves no server, whatever its end. */
async function upload(context: UpContext, location: string): Promise<RunResult> {
  const { settings, progress, run, wait, interruption, logFile } = context;
  const { name, talosVersion } = settings.cluster;
  const { id } = nodeSchematic(settings, "vps");
  const args = [
    ["upload", "--architecture", "x86", "--compression", "xz", "--location", location],
    ["--image-url", diskImageUrl("hcloud", id, talosVersion)],
    ["--labels", `${snapshotSelector(talosVersion, id)},${uploadLabel(name)}`],
    ["--description", `Talos ${talosVersion}`],
  ].flat();
  appendFileSync(logFile, `$ ${uploader} ${args.join(" ")}\n`, { mode: 0o600 });
  const result = await run(uploader, args, {
    variables: { HCLOUD_TOKEN: await context.hetzner.token() },
    interrupts: "nobody",
    signal: interruption,
    onOutput: (text) => {
      const plain = stripVTControlCharacters(text);
      appendFileSync(logFile, plain);
      progress.log(plain);
      const step = lastStep(text);
      if (step !== undefined) progress.status(step);
    },
  });
  progress.status("cleaning up");
  const isOrdering = interruption.aborted && lastStep(result.output) === "creating server";
  if (isOrdering) await wait.clock.sleep(creationMilliseconds);
  await removeTemporaryServers(context, context.hetzner);
  interruption.throwIfAborted();
  return result;
}

/** Fixes by a part of the uploader's error. */
const fixes = {
  resource_unavailable: `Hetzner has no cx23 in ${locations.join(", ")} now. Run the command again later, or see docs/start/getting-started.md#the-talos-snapshot`,
  resource_limit_exceeded:
    "the project needs room for one more server and snapshot: https://console.hetzner.cloud/limits",
  "failed to ssh": "allow connections from this machine to port 22 in the internet",
  "failed to download": "check hybrid:cluster.talosVersion and hybrid:sites.vps.extensions",
};

async function create(context: UpContext): Promise<void> {
  await register(nodeSchematic(context.settings, "vps"));
  let reason = "";
  for (const location of locations) {
    const { code, stderr, stdout } = await upload(context, location);
    if (code === 0) return;
    reason =
      stripVTControlCharacters(stderr || stdout)
        .trim()
        .split("\n")
        .at(-1) ?? "";
    if (!reason.includes("resource_unavailable")) break;
  }
  const [, fix] = Object.entries(fixes).find(([part]) => reason.includes(part)) ?? [];
  throw new FixableError(
    `${uploader}: ${reason.replace(/^Error: /, "")}. It left no server. Its log is ${path.relative(".", context.logFile)}`,
    fix ?? "run the command again",
  );
}

/**
 * Creates the snapshot from which new VPS boot, unless the Hetzner project has it.
 *
 * @param isAgreed whether the owner has accepted a plan that names it
 */
export async function ensureSnapshot(given: UpContext, isAgreed = false): Promise<void> {
  const context = extended(given, { settings: await plannedSettings(given) });
  const { settings, progress, interruption } = context;
  const { talosVersion } = settings.cluster;
  const exists = await progress.phase("looking for the Talos snapshot", async () => {
    // After a killed run. The deletion also waits for a snapshot that is being created.
    await removeTemporaryServers(context, context.hetzner);
    const ids = await idsOf(context.hetzner, "images", {
      label_selector: snapshotSelector(talosVersion, nodeSchematic(settings, "vps").id),
      architecture: "x86",
      status: "available",
    });
    return ids.length > 0;
  });
  interruption.throwIfAborted();
  if (exists) return;
  await context.prepare({ tools: [uploader] });
  if (!isAgreed)
    await context.terminal.requireConsent(
      `The Hetzner project has no snapshot of Talos ${talosVersion}, which the preview needs. A temporary server\n` +
        "creates it in some minutes, and costs about 0.01 EUR. Create it?",
      context.consent,
    );
  await progress.phase("creating the Talos snapshot", () => create(context));
  progress.say(`created the snapshot of Talos ${talosVersion}`);
}
