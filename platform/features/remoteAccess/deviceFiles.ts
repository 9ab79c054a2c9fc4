import { renderSVG, renderUnicodeCompact } from "uqr";
import { type Json, objectsAt, textAt } from "../../../base/json";
import type { Settings } from "../../../config/sections/settings";
import type { Device, RemoteAccess } from "./schema";
import { isAdmin, serverAddress, tunnelMtu } from "./tunnel";

export const fileNames = {
  plain: "hybrid.conf",
  linux: "hybrid-linux.conf",
  code: "qr-code.svg",
} as const;

/** The quiet zone of the standard. */
const codeOptions = { border: 4 };

/** White on black, whatever the colours of the terminal are. */
export const terminalCode = (text: string): string =>
  renderUnicodeCompact(text, codeOptions).replaceAll(/^.*$/gm, "\u001B[97;40m$&\u001B[0m");

/**
 * A VPS is both the endpoint and a destination in the tunnel, and Linux would route WireGuard's own packets into it.
 * These rules leave UDP to the nodes outside. The apps reject these keys.
 */
function linuxRouting(server: string): readonly string[] {
  // One table for each `cidr`.
  const table = server
    .split(".")
    .slice(0, 3)
    .reduce((sum, part) => sum * 256 + Number(part), 0);
  const rules = (verb: string): string =>
    [`to ${server}`, "ipproto tcp"]
      .map((selector) => `ip rule ${verb} ${selector} table ${table}`)
      .join("; ");
  return [`Table = ${table}`, `PostUp = ${rules("add")}`, `PostDown = ${rules("delete")}`];
}

/**
 * The files of a device by name. Each contains its private key.
 *
 * @param outputs of the stack
 */
export function deviceFiles(
  device: Device,
  privateKey: string,
  own: RemoteAccess,
  settings: Settings,
  outputs: Json,
): Readonly<Record<string, string>> {
  const nodes = objectsAt(outputs, "nodes");
  const vps = nodes.find(({ site }) => site === "vps");
  const server = serverAddress(own.cidr);
  const ofAdmin = isAdmin(device, settings.features)
    ? [...nodes.map((node) => textAt(node, "address")), ...own.proxmox]
    : [];
  const configuration = (routing: readonly string[]): string =>
    [
      "[Interface]",
      `PrivateKey = ${privateKey}`,
      `Address = ${device.address}/32`,
      `DNS = ${server}`,
      `MTU = ${tunnelMtu(settings)}`,
      ...routing,
      "",
      "[Peer]",
      `PublicKey = ${textAt(outputs, "remoteAccess", "publicKey")}`,
      `Endpoint = ${own.endpoint ?? textAt(vps, "address")}:${own.port}`,
      `AllowedIPs = ${[server, ...ofAdmin].map((allowed) => `${allowed}/32`).join(", ")}`,
      "PersistentKeepalive = 25",
      "",
    ].join("\n");
  const plain = configuration([]);
  return {
    [fileNames.plain]: plain,
    ...(vps && ofAdmin.length > 0 && { [fileNames.linux]: configuration(linuxRouting(server)) }),
    [fileNames.code]: renderSVG(plain, codeOptions),
  };
}
