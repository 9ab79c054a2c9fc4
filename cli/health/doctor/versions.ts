import { topologyOf } from "../../../config/model/nodes/topology";
import { engineAdvisory, oldestEngine, oldestSafeEngine } from "../../../base/pulumi/engineVersion";
import { projectDirectory } from "../../../base/root";
import { isOlder, minorDistance, supportedNode, versionIn } from "../../../base/versions";
import { previousTalos } from "../../../catalog/talosVersions";
import { requiredTalosctl } from "../../base/tools/clusterTools";
import { pathCommand } from "../../base/tools/ensureTools";
import { nodeAdvisory } from "../../base/tools/nodeAdvisory";
import { isOutsideItsLab } from "../../stack/refuseLab";
import { runningVersionsOf } from "../../stack/state/clusterVersions";
import { type Check, type CheckContext, type Finding, ok, problem, warning } from "../checks/check";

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
  readonly advisoryOf?: typeof nodeAdvisory;
  /** The command that installs the tool. */
  readonly fix: string;
}

/** Only the restore of an etcd snapshot needs the program. State backups use a library. */
const age: Tool = {
  name: "age",
  args: ["--version"],
  required: "1.0 or newer",
  isSupported: atLeast,
  fix: process.platform === "darwin" ? "brew install age" : "apt-get install -y age",
};

function requiredTools({ settings, stack }: CheckContext, talos: string): readonly Tool[] {
  const { kubernetesVersion, etcd } = settings.cluster;
  const onPath = pathCommand(projectDirectory());
  const installTools = `hybrid tools && ${onPath}`;
  const fromVersion = (name: string, minimum: string, ...args: readonly string[]): Tool => ({
    name,
    args,
    required: `${minimum} or newer`,
    isSupported: atLeast,
    fix: installTools,
  });
  return [
    {
      name: "node",
      args: ["--version"],
      required: supportedNode.text,
      isSupported: supportedNode.includes,
      advisoryOf: nodeAdvisory,
      fix: `install the newest Node.js 26, or: ${onPath}`,
    },
    {
      ...fromVersion("pulumi", oldestEngine, "version"),
      advisoryOf: (installed) =>
        isOlder(installed, oldestSafeEngine)
          ? { seen: `${installed}: ${engineAdvisory.seen}`, fix: installTools }
          : undefined,
    },
    {
      name: "talosctl",
      args: ["version", "--client"],
      required: `${requiredTalosctl(talos)}, or newer by at most one minor version`,
      isSupported: (installed, required) =>
        adjacentMinor(installed, required) && atLeast(installed, required),
      fix: `hybrid tools --stack ${stack} && ${onPath}`,
    },
    {
      name: "kubectl",
      args: ["version", "--client"],
      required: `${kubernetesVersion} ± one minor version`,
      isSupported: adjacentMinor,
      fix: installTools,
    },
    fromVersion("helm", "3.14", "version", "--short"),
    fromVersion("rclone", "1.60", "version"),
    ...(etcd.snapshots === undefined ? [] : [age]),
  ];
}

/** No command runs these, but the runbooks and the fixes of other checks do. */
const runbookTools = ({ settings }: CheckContext): readonly string[] => [
  ...(topologyOf(settings).sites.includes("vps") ? ["hcloud"] : []),
  ...(settings.vault.flavor === "openbao" ? ["bao"] : []),
];

const installedVersion = (
  context: CheckContext,
  name: string,
  args: readonly string[],
): Promise<string | undefined> =>
  context.run(name, args).then(
    ({ stdout, stderr }) => versionIn(`${stdout}${stderr}`),
    () => undefined,
  );

async function checkRunbookTool(context: CheckContext, name: string): Promise<Finding> {
  const installed = await installedVersion(context, name, ["version"]);
  return ok(name, installed ?? "only runbooks need it; 'hybrid tools' installs it");
}

async function checkTool(context: CheckContext, tool: Tool): Promise<Finding> {
  const { name, args, required, isSupported, fix } = tool;
  const installed = await installedVersion(context, name, args);
  if (installed === undefined) return problem(name, "is not installed", fix);
  const seen = `${installed}, required: ${required}`;
  if (!isSupported(installed, required)) return problem(name, seen, fix);
  const advisory = tool.advisoryOf?.(installed);
  return advisory ? warning(name, advisory.seen, advisory.fix) : ok(name, seen);
}

/** Checks that all tools are installed in supported versions. */
export const versions: Check = {
  name: "versions",
  run: async (context) => {
    // The lab works with the tools that can be built from source.
    const talos = isOutsideItsLab(context.stack)
      ? previousTalos
      : (await runningVersionsOf(context)).talosVersion;
    const tools = requiredTools(context, talos);
    return Promise.all([
      ...tools.map((tool) => checkTool(context, tool)),
      ...runbookTools(context).map((name) => checkRunbookTool(context, name)),
    ]);
  },
};
