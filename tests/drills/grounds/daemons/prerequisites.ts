import { existsSync } from "node:fs";
import path from "node:path";
import { linuxProblem } from "../../../../cli/base/lab/linux";
import { runSync } from "../../../../base/processes";
import { toolDirectory } from "../../../../simulation/installation";

/** Prerequisites of one drill, in addition to the common ones. */
export interface Needs {
  /** Commands, and the Debian package of each. */
  readonly commands?: Readonly<Record<string, string>>;
  /** Files by pattern, and the Debian package of each. */
  readonly files?: Readonly<Record<string, string>>;
  /** Names of programs that the project builds. */
  readonly programs?: readonly string[];
  /** Device files of the kernel. */
  readonly devices?: readonly string[];
}

/** Every drill of daemons has its own namespaces. */
const namespaceCommands = { ip: "iproute2", unshare: "util-linux", setpriv: "util-linux" };

export const galeraLibrary = "/usr/lib/galera/libgalera_smm.so";

/** The name servers and their database. */
export const dnsNeeds = {
  commands: {
    nsenter: "util-linux",
    mariadbd: "mariadb-server",
    "mariadb-install-db": "mariadb-server",
    mariadb: "mariadb-client",
    "mariadb-dump": "mariadb-client",
    "mariadb-backup": "mariadb-backup",
    socat: "socat",
    pdns_server: "pdns-server",
    pdnsutil: "pdns-server",
    delv: "bind9-dnsutils",
    dig: "bind9-dnsutils",
  },
  files: {
    [galeraLibrary]: "galera-4",
    "/usr/lib/*/pdns/libgmysqlbackend.so": "pdns-backend-mysql",
  },
} as const satisfies Needs;

/** A program that the project builds. */
export const programOf = (name: string): string => path.join(toolDirectory, name);

/** Not every user's path has the last two directories. */
export const searchPath = [process.env["PATH"] ?? "", "/usr/sbin", "/sbin"].join(path.delimiter);

const isInstalled = (command: string): boolean =>
  searchPath.split(path.delimiter).some((directory) => existsSync(path.join(directory, command)));

/** `hybrid` would download rclone for the backups of an owner. */
export const missingForOwner = (): readonly string[] =>
  isInstalled("rclone") ? [] : ["rclone: not installed. Fix: apt-get install rclone"];

const exists = (pattern: string): boolean => runSync("sh", ["-c", `ls ${pattern}`]).code === 0;

/** The command that starts another one as root of its own namespaces. */
export const unshare = (isRoot: boolean): readonly string[] => [
  "setpriv",
  "--pdeathsig",
  "KILL",
  "unshare",
  "--net",
  "--mount",
  "--pid",
  "--fork",
  "--kill-child",
  "--mount-proc",
  ...(isRoot ? [] : ["--user", "--map-root-user"]),
];

function canUnshare(): boolean {
  const [command = "", ...args] = unshare(process.getuid?.() === 0);
  const test =
    "mount -t tmpfs tmpfs /run && ip link add one type veth peer name two && ip link add three type bridge";
  const env = { ...process.env, PATH: searchPath };
  return runSync(command, [...args, "sh", "-c", test], { env }).code === 0;
}

/** Everything that a drill needs and this machine lacks, each with its fix; empty if it can run. */
export function missingPrerequisites(needs: Needs): string[] {
  const { commands = {}, files = {}, programs = [], devices = [] } = needs;
  const problem = linuxProblem();
  if (problem !== undefined) return [problem];
  const missing = [
    ...Object.entries({ ...namespaceCommands, ...commands }).filter(([name]) => !isInstalled(name)),
    ...Object.entries(files).filter(([pattern]) => !exists(pattern)),
  ];
  const packages = [...new Set(missing.map(([, name]) => name))].join(" ");
  const names = missing.map(([name]) => name).join(", ");
  const found = [
    ...(missing.length === 0
      ? []
      : [`${names}: missing; apt-get install -y --no-install-recommends ${packages}`]),
    ...programs
      .filter((name) => !existsSync(programOf(name)))
      .map((name) => `.tools/bin/${name}: missing; make setup`),
    ...devices
      .filter((device) => !existsSync(device))
      .map((device) => `${device}: missing; use a kernel or container that has it`),
  ];
  if (missing.length > 0 || canUnshare()) return found;
  return [...found, "namespaces: not allowed here; run as root, on a kernel with veth and bridges"];
}
