import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { Attempt } from "../../grounds/cilium/probes";
import { hostSandbox } from "../../grounds/cilium/world";
import { run } from "../../grounds/daemons/command";
import { joinInternet } from "../../grounds/daemons/mesh/network";
import { fileNames } from "../../../../platform/features/remoteAccess/deviceFiles";
import { commandPath } from "./programs";
import { folderOf } from "./stack";

export type Client = Attempt["client"];

/** The file for Linux, if the device has one. */
export function configurationOf(device: string): string {
  const files = [fileNames.linux, fileNames.plain].map((name) => `${folderOf(device)}/${name}`);
  return readFileSync(files.find((one) => existsSync(one)) ?? "", "utf8");
}

/** Reads the QR code in a report as a camera does. A character has two modules, and its ink is white. */
export function scan(report: string): Promise<string> {
  const scale = 4;
  const rows = (report.match(/█[█▀▄ ]{20,}|▀{20,}/g) ?? []).flatMap((line) =>
    ["█▀", "█▄"].map((white) =>
      line.replaceAll(/./g, (one) => (white.includes(one) ? "0" : "1").repeat(scale)),
    ),
  );
  const pixels = rows.map((row) => `${row}\n`.repeat(scale)).join("");
  writeFileSync("/run/code.pbm", `P1\n${rows[0]?.length} ${rows.length * scale}\n${pixels}`);
  return run("zbarimg", ["--quiet", "--nodbus", "--raw", "--oneshot", "/run/code.pbm"]);
}

/** A machine on the simulated internet, outside `adminCidrs`. It has the strictest filter of reverse paths. */
export async function machine(name: string, host: number): Promise<Client> {
  await run("ip", ["netns", "add", name]);
  await joinInternet({ name, address: `198.51.100.${host}` });
  const sandbox = await hostSandbox(name);
  await sandbox.run(["sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/all/rp_filter"]);
  return { name, sandbox };
}

/** Starts the tunnel with wg-quick, in place of an earlier one. */
export async function connect({ name, sandbox }: Client, configuration: string): Promise<void> {
  const file = `/run/${name}.conf`;
  const quick = (verb: string): Promise<string> =>
    sandbox.run(["env", `PATH=${commandPath}`, "wg-quick", verb, file]);
  if (existsSync(file)) await quick("down");
  writeFileSync(file, configuration, { mode: 0o600 });
  await quick("up");
}
