import { isDeepStrictEqual } from "node:util";
import { withUnreadInputs } from "../../../cli/deploy/recovery/servers";
import { messageOf } from "../../../base/messageOf";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { PluginProcess, StoredResource } from "./pluginProcess";

type Observation = readonly [subject: string, expected: unknown, got: unknown];

/** The vendor has the primary IP 1, and fails to enable backups. */
async function server(plugin: PluginProcess, type: string): Promise<readonly Observation[]> {
  const inputs = await plugin.check(type, {
    name: "one",
    serverType: "cpx31",
    location: "hil",
    image: "debian-13",
    publicNets: [{ ipv4Enabled: true, ipv4: 1, ipv6Enabled: false }],
    backups: true,
    keepDisk: true,
    shutdownBeforeDeletion: true,
  });
  const { id, outputs, initErrors } = await plugin.failedCreation(type, inputs);
  const imported = { ...(await plugin.import(type, id)), inputs };
  // The program ignores changes of the image.
  const changes = async (stored: StoredResource): Promise<readonly string[]> =>
    (await plugin.diff(type, stored, inputs)).getDiffsList().filter((key) => key !== "image");
  return [
    ["first word of the error (failed creation)", "creating", initErrors[0]?.split(" ")[0]],
    ["backups (failed creation)", true, outputs["backups"]],
    ["status (failed creation)", "", outputs["status"] ?? ""],
    ["change of publicNets (imported)", true, (await changes(imported)).includes("publicNets")],
    [
      "changes (recovered)",
      ["backups"],
      await changes(withUnreadInputs(imported, inputs) as StoredResource),
    ],
  ];
}

async function bootstrap(plugin: PluginProcess, type: string): Promise<readonly Observation[]> {
  const { inputs } = await plugin.import(type, "machine_bootstrap");
  const error = await plugin.check(type, inputs).then(() => "", messageOf);
  return [["rejection (imported)", true, error.includes("Exactly one of client_configuration")]];
}

const probes: Readonly<Record<string, typeof server>> = {
  [resourceType.server]: server,
  "talos:machine/bootstrap:Bootstrap": bootstrap,
};

/** Compares a plugin with what `hybrid recover` assumes of imports and failed creations. @returns a line for each difference */
export async function compareRecovery(
  plugin: PluginProcess,
  type: string,
): Promise<readonly string[]> {
  const observations = await probes[type]?.(plugin, type).catch(
    (error: unknown): readonly Observation[] => [["(recovery)", "an answer", messageOf(error)]],
  );
  return (observations ?? [])
    .filter(([, expected, got]) => !isDeepStrictEqual(expected, got))
    .map(
      ([subject, expected, got]) =>
        `${type} ${subject}: expected ${JSON.stringify(expected)}, got ${JSON.stringify(got)}`,
    );
}
