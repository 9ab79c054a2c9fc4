import { readFileSync } from "node:fs";
import path from "node:path";
import { defaultVersions } from "../../../catalog/images";
import { packageDirectory, projectDirectory } from "../../../config/root";
import { isOlder, minorDistance, versionIn } from "../../../config/versions";
import { shellWord } from "../../shared/shell";
import { type Check, type Finding, ok, problem } from "../check";
import type { CheckContext } from "../checkContext";

type Comparison = (installed: string, required: string) => boolean;

const atLeast: Comparison = (installed, required) => !isOlder(installed, required);

/** Kubernetes supports clients that are one minor version older or newer than the server. */
const adjacentMinor: Comparison = (installed, required) =>
  Math.abs(minorDistance(installed, required)) <= 1;

interface Tool {
  readonly name: string;
  /** Arguments that print the version. */
  readonly args: readonly string[];
  /** The supported versions, with one version number in the text. */
  readonly required: string;
  readonly isSupported: Comparison;
  /** The command that installs the tool. */
  readonly fix: string;
}

const manifest = () =>
  JSON.parse(readFileSync(path.join(packageDirectory, "package.json"), "utf8")) as Readonly<
    Record<"devDependencies" | "engines", Readonly<Record<string, string>>>
  >;

const pathCommand = (directory: string): string =>
  `export PATH=${shellWord(path.join(projectDirectory(), directory))}:"$PATH"`;

/** Only the restore of an etcd snapshot needs the program. State backups use a library. */
const age: Tool = {
  name: "age",
  args: ["--version"],
  required: "1.0 or newer",
  isSupported: atLeast,
  fix: "apt-get install -y age",
};

function requiredTools({ settings }: CheckContext): readonly Tool[] {
  const { kubernetesVersion, etcd } = settings.cluster;
  const installTools = `hybrid tools && ${pathCommand(".tools/bin")}`;
  const { devDependencies, engines } = manifest();
  const node = `${engines["node"]?.replace(">=", "") ?? ""} or newer`;
  return [
    {
      name: "node",
      args: ["--version"],
      required: node,
      isSupported: atLeast,
      fix: `install Node.js ${node}, or: ${pathCommand("node_modules/.bin")}`,
    },
    {
      name: "pulumi",
      args: ["version"],
      required: `${devDependencies["@pulumi/pulumi"] ?? ""} or newer`,
      isSupported: atLeast,
      fix: installTools,
    },
    {
      name: "talosctl",
      args: ["version", "--client"],
      required: `${defaultVersions.talos} or a newer patch release`,
      isSupported: (installed, required) =>
        minorDistance(installed, required) === 0 && atLeast(installed, required),
      fix: installTools,
    },
    {
      name: "kubectl",
      args: ["version", "--client"],
      required: `${kubernetesVersion} ± one minor version`,
      isSupported: adjacentMinor,
      fix: installTools,
    },
    {
      name: "helm",
      args: ["version", "--short"],
      required: "3.14 or newer",
      isSupported: atLeast,
      fix: installTools,
    },
    {
      name: "rclone",
      args: ["version"],
      required: "1.60 or newer",
      isSupported: atLeast,
      fix: installTools,
    },
    ...(etcd.snapshots === undefined ? [] : [age]),
  ];
}

async function checkTool(context: CheckContext, tool: Tool): Promise<Finding> {
  const { name, args, required, isSupported, fix } = tool;
  const output = await context.run(name, args).then(
    ({ stdout, stderr }) => `${stdout}${stderr}`,
    () => "",
  );
  const installed = versionIn(output);
  if (installed === undefined) return problem(name, "is not installed", fix);
  const seen = `${installed}, required: ${required}`;
  return isSupported(installed, required) ? ok(name, seen) : problem(name, seen, fix);
}

/** Checks that all tools are installed in supported versions. */
export const versions: Check = {
  name: "versions",
  run: (context) => Promise.all(requiredTools(context).map((tool) => checkTool(context, tool))),
};
