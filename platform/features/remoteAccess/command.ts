import { randomBytes } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { isIPv4 } from "node:net";
import path from "node:path";
import { clusterOutputsIn } from "../../../base/pulumi/state";
import { exitCodes, UsageError } from "../../../cli/base/command/exitCodes";
import type { FeatureInvocation } from "../../../cli/stack/featureCommand";
import { withListEntry } from "../../../cli/stack/project/stackEdit";
import { replaceFile } from "../../../base/replaceFile";
import { keysFolder } from "../../../cli/stack/passphrase";
import { FixableError } from "../../../base/fixableError";
import { type Json, textAt } from "../../../base/json";
import { topologyOf } from "../../../config/model/nodes/topology";
import { formatValue } from "../../../config/problems/problem";
import { readForEdit, writeSettings } from "../../../cli/stack/project/writeSettings";
import { settingsPlace } from "../../../config/problems/wording";
import { tryRead } from "../../../cli/base/files/tryRead";
import { createKeysFolder } from "../../../cli/stack/keysFolder";
import { deviceFiles, fileNames, terminalCode } from "./deviceFiles";
import { publicKeyOf } from "./keys";
import { deviceSchema, type RemoteAccess } from "./schema";
import { deviceAddresses, isAdmin, loginIn } from "./tunnel";

type Context = FeatureInvocation<
  RemoteAccess,
  Readonly<Record<"person" | "role", string | undefined>>
>;
type Owner = { readonly person: string } | { readonly role: "admin" | "user" };

function ownerOf({ args: [name = ""], options: { person, role }, settings }: Context): Owner {
  if (person === undefined && (role === "admin" || role === "user")) return { role };
  if (person === undefined || role !== undefined) {
    throw new UsageError(
      `device: expected either --person or --role, got ${role ? "both" : "none"}`,
      `hybrid device add ${name} --role user`,
    );
  }
  const people = loginIn(settings.features)?.people ?? [];
  const found = people.find(({ username, email }) =>
    [username, email.toLowerCase()].includes(person.toLowerCase()),
  );
  if (found !== undefined) return { person: found.username };
  const names = people.map(({ username }) => username).join(", ") || "none";
  throw new UsageError(
    `--person: expected one of hybrid:login.people (${names}), got ${formatValue(person)}`,
    "correct the name, or use --role",
  );
}

function requestedName({ args: [name = ""] }: Context): string {
  if (deviceSchema.shape.name.safeParse(name).success) return name;
  throw new UsageError(
    `name: expected lower-case letters, digits and hyphens, got ${formatValue(name)}`,
    "use a name such as alice-phone",
  );
}

function newDevice(
  context: Context,
  name: string,
): Owner & Readonly<Record<"name" | "address", string>> {
  const { own, stack } = context;
  const removal = `from hybrid:remoteAccess.devices in ${settingsPlace(stack)}`;
  if (own.devices.some((device) => device.name === name)) {
    throw new UsageError(
      `name: expected a new device, got ${formatValue(name)}`,
      `choose another name. For a new key, first remove the device ${removal}`,
    );
  }
  const address = deviceAddresses(own.cidr).find((free) =>
    own.devices.every((device) => device.address !== free),
  );
  if (address === undefined)
    throw new UsageError(
      "hybrid:remoteAccess.cidr: has no free address",
      `remove a device ${removal}`,
    );
  return { name, ...ownerOf(context), address };
}

function forwardStep({ own, settings, args: [name] }: Context): readonly string[] {
  const {
    address,
    nodes: [node],
  } = topologyOf(settings).entry;
  if (node?.site !== "home" || own.devices.some((device) => device.name !== name)) return [];
  return [`In your router, forward UDP port ${own.port} to ${address ?? node.address}.`];
}

/** All DNS queries of a device pass the tunnel, so a broken tunnel looks like a broken internet connection. */
function routerLimits({ own: { endpoint = "" }, settings }: Context): readonly string[] {
  if (topologyOf(settings).entry.nodes[0]?.site !== "home") return [];
  const fix = isIPv4(endpoint) ? "change Endpoint on the device" : "switch the tunnel off and on";
  return [
    "While its tunnel is on but broken, the device resolves no names (docs/features/remote-access.md):",
    `  After your router gets a new public address, ${fix}.`,
    "  In your home network, switch the tunnel off, unless the router has NAT loopback.",
  ];
}

const purposes: Readonly<Record<string, string>> = {
  [fileNames.plain]: "for the WireGuard apps",
  [fileNames.linux]: "for wg-quick on Linux, where the other file does not work",
  [fileNames.code]: "to scan with a phone",
};

/** Writes the files of a new device, and adds it to the stack file. It needs no passphrase. */
export async function addDevice(context: Context): Promise<number> {
  const { directory, stack, own, settings, state, interruption, terminal } = context;
  const deviceName = requestedName(context);
  const folder = path.join(keysFolder, "devices", stack, deviceName);
  // It keeps the key until the settings have the device: a program gets that edit between two runs.
  const pendingFile = path.join(directory, folder, "pending.key");
  const privateKey = tryRead(pendingFile)?.toString() ?? randomBytes(32).toString("base64");
  const publicKey = publicKeyOf(privateKey);
  const listed = own.devices.find(
    (other) => other.name === deviceName && other.publicKey === publicKey,
  );
  const device = listed ?? { ...newDevice(context, deviceName), publicKey };
  const { resources } = (await state.overview()).deployment;
  const outputs = clusterOutputsIn(resources) as Json;
  const [stackFile, up] = [settingsPlace(stack), `hybrid up --stack ${stack}`];
  if (textAt(outputs, "remoteAccess", "publicKey") === "") {
    throw new FixableError(
      "hybrid:remoteAccess: is not deployed, so the server has no key yet",
      up,
    );
  }
  if (listed === undefined) {
    const text = withListEntry(readForEdit(context).text, "remoteAccess", "devices", device);
    if (text === undefined) {
      throw new UsageError(
        `${stackFile}: the device cannot be added without a change of other values; nothing was written`,
        "write hybrid:remoteAccess as an indented block without anchors",
      );
    }
    interruption.throwIfAborted();
    createKeysFolder(directory);
    mkdirSync(path.dirname(pendingFile), { recursive: true, mode: 0o700 });
    replaceFile(pendingFile, privateKey, 0o600);
    writeSettings(context, text);
  }
  const files = deviceFiles(device, privateKey, own, settings, outputs);
  // Files of a removed device with this name.
  for (const name of Object.values(fileNames))
    rmSync(path.join(directory, folder, name), { force: true });
  for (const [name, content] of Object.entries(files))
    replaceFile(path.join(directory, folder, name), content, 0o600);
  rmSync(pendingFile);
  const { stdout } = terminal.streams;
  // The QR code needs its colors.
  if (stdout.isTTY) stdout.write(`${terminalCode(files[fileNames.plain] ?? "")}\n`);
  const report = [
    `Added ${device.name} to ${stackFile}, with the role ${isAdmin(device, settings.features) ? "admin" : "user"}. Only these files have its private key:`,
    ...Object.keys(files).map((name) => `  ${path.join(folder, name)}: ${purposes[name]}`),
    ...routerLimits(context),
    "Next:",
    ...[...forwardStep(context), up, `Import one file on the device, and delete ${folder}.`].map(
      (step) => `  ${step}`,
    ),
  ];
  terminal.print(report.join("\n"));
  return exitCodes.success;
}
