import path from "node:path";
import arrows from "../scripts/layers.json" with { type: "json" };

/* Which of our files may import which. docs/development/architecture.md has the same in pictures. */

/** Both files are relative to the root. */
export interface Import {
  readonly from: string;
  readonly to: string;
  /** It is `import type`. */
  readonly isType: boolean;
}

/** Returns the reason why an import is forbidden. */
type Rule = (imported: Import) => string | undefined;

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

/** The name of the folder below `parent` that has a file. Undefined for a file elsewhere, or in `parent` itself. */
const folderBelow = (parent: string, file: string): string | undefined =>
  new RegExp(`^${parent}/([^/]+)/`).exec(file)?.[1];

const isTest = (file: string): boolean =>
  /(^|\/)tests\//.test(file.replace(/^tests\/drills\//, ""));

// The layers.

/** The other layers that each may import. `make test-affected` selects tests by the same file. */
const layers: Readonly<Record<string, readonly string[]>> = {
  ...arrows,
  composition: [...arrows.platform, "platform"],
  tests: [...arrows.lab, "composition"],
};

/** The files of a feature that one layer loads, with the further layers that each may import. */
const featureFiles: Readonly<Record<string, readonly string[]>> = {
  component: [],
  rules: ["policies"],
  doctor: ["cli"],
  command: ["cli"],
  purge: ["cli"],
  backup: ["cli"],
  loss: ["cli"],
  up: ["cli"],
  lab: arrows.drills,
};

/** Files of features that only one of those above imports, with the name of that file. */
const featureParts: Readonly<Record<string, string>> = {
  "admission/refusedObjects": "command",
  "admission/trial": "command",
  "monitoring/testAlert": "command",
  "postgres/archive": "command",
  "postgres/archiveServer": "component",
  "postgres/liveEnd": "command",
  "postgres/recovery": "command",
  "postgres/session": "command",
  "postgres/source": "command",
  "postgres/target": "command",
};

/** A key of `featureFiles`, if the file has that name. */
function fixedName(file: string): string | undefined {
  const name = /^platform\/features\/[^/]+\/(\w+)\.ts$/.exec(file)?.[1] ?? "";
  return Object.hasOwn(featureFiles, name) ? name : undefined;
}

/** The same, also for the parts of such a file. */
const roleOf = (file: string): string | undefined =>
  fixedName(file) ?? featureParts[file.replace(/^platform\/features\/|\.ts$/g, "")];

function layerOf(file: string): string {
  if (file.startsWith("tests/drills/")) return "drills";
  return /^(api|index|program)\.ts$/.test(file) ? "composition" : (file.split("/")[0] ?? "");
}

function allowedLayers(file: string): readonly string[] | undefined {
  const layer = layerOf(file);
  // The tests beside a feature, the lab or the drills may import everything.
  if (isTest(file) && layer !== "tests") return undefined;
  if (file.startsWith("migrations/platform/")) return [...arrows.migrations, "platform"];
  if (layer === "lab" || layer === "drills") return [...arrows[layer], "composition", "tests"];
  return layers[layer]?.concat(featureFiles[roleOf(file) ?? ""] ?? []);
}

const layersPointDown: Rule = ({ from, to }) => {
  const allowed = allowedLayers(from);
  const layer = layerOf(to);
  if (allowed === undefined || !(layer in layers) || layer === layerOf(from)) return undefined;
  if (allowed.includes(layer)) return undefined;
  return `'${layerOf(from)}' may import ${allowed.join(", ") || "no other layer"} only.`;
};

/** The drills of a feature also share the files of its tests. */
const isSupportOf = (from: string, to: string): boolean =>
  to.startsWith("tests/support/") ||
  (from.startsWith("tests/drills/features/") && to.startsWith("platform/"));

const onlyTestSupport: Rule = ({ from, to }) =>
  !isTest(from) && isTest(to) && !isSupportOf(from, to) && layerOf(from) in layers
    ? "Of the tests, the lab and the drills may import only tests/support."
    : undefined;

// The core.

const coreKnowsNoPlatform: Rule = ({ from, to }) =>
  /^(config|components|migrations(?!\/platform\/))\//.test(from) &&
  to.startsWith("migrations/platform/")
    ? "The core may not import the migrations of the platform."
    : undefined;

/** The stages of `config/`, with their folders. Each folder may import the code of those before it, and all types. */
const stages = {
  names: ".",
  run: ".",
  problems: ".",
  sections: "values .",
  file: ".",
  model: "nodes storage dns network cost plans backups cluster .",
  checks: "common input nodes network storage dns services sizing .",
  deployed: "state changes",
  ".": ".",
};
const configOrder = Object.entries(stages).flatMap(([stage, folders]) =>
  words(folders).map((folder) => path.join("config", stage, folder)),
);

/** The folders of `components/shared/`. Each may import those before it. */
const sharedOrder = words(
  "run kubernetes overrides helm workloads keys certificates uploads gateway routing",
);

/** The same for the folders of `base/`, of TalosNode and of HybridCluster. */
const baseOrder = words(". secrets kubernetes/kinds kubernetes pulumi http render");
const nodeOrder = words("machineConfig gate machines");
const clusterOrder = words("services deletions guards protection members etcdSnapshots");

/** The layers of `cli/`. Each may import those before it. Its other files are above them all. */
const cliOrder = words("base stack backups health deploy commands commandLine schema");

/** @param placeOf the entry of `order` for a file; undefined if the order does not apply to the file */
const inOrder =
  (order: readonly string[], placeOf: (file: string) => string | undefined): Rule =>
  ({ from, to }) => {
    const own = placeOf(from);
    const other = placeOf(to);
    if (own === undefined || other === undefined) return undefined;
    if (!order.includes(own)) return `'${own}' needs its place in tools/lint/imports.mts.`;
    if (order.indexOf(other) <= order.indexOf(own)) return undefined;
    return `'${own}' may not import '${other}', which comes later in tools/lint/imports.mts.`;
  };

const configFolder = (file: string): string | undefined =>
  file.startsWith("config/") ? path.dirname(file) : undefined;

const baseFolder = (file: string): string | undefined =>
  file.startsWith("base/") ? path.relative("base", path.dirname(file)) || "." : undefined;

const configStages: Rule = (imported) =>
  imported.isType ? undefined : inOrder(configOrder, configFolder)(imported);

/** The other folders of `components/` that each may import. */
const componentImports: Readonly<Record<string, readonly string[]>> = {
  shared: [],
  talosNode: ["shared"],
  // The Gateway and cert-manager need the names and records of these two.
  hybridCluster: ["shared", "talosNode", "galeraDns", "gpuInference"],
  galeraDns: ["shared", "hybridCluster"],
  vault: ["shared", "talosNode", "hybridCluster"],
  gpuInference: ["shared", "hybridCluster", "vault"],
};

const componentFolders: Rule = ({ from, to }) => {
  if (!from.startsWith("components/")) return undefined;
  const own = folderBelow("components", from) ?? "";
  const allowed = componentImports[own];
  if (allowed === undefined) return "components/ has one folder for each component, and shared/.";
  const other = folderBelow("components", to) ?? own;
  if (other === own || allowed.includes(other)) return undefined;
  return `Of components/, '${own}' may import ${allowed.join(", ") || "nothing"} only.`;
};

const onlyTheClusterValidates: Rule = ({ from, to, isType }) =>
  !isType &&
  /^components\/(galeraDns|gpuInference|vault|shared(?!\/run\/platform\.))\//.test(from) &&
  /^config\/(validate|settingsInCode|checks\/index)\.|^components\/hybridCluster\/(?!inCluster\.)/.test(
    to,
  )
    ? "Only HybridCluster validates settings. Take them from the argument 'cluster'."
    : undefined;

// The platform.

/** Whether a file belongs to the code that creates resources. */
const createsResources = (file: string): boolean =>
  /^components\/|^platform\/(stages|\w+\/components)\//.test(file) || roleOf(file) === "component";

const modelCreatesNothing: Rule = ({ from, to }) => {
  const isModel = /^(platform|policies|simulation|migrations)\//.test(from) && !isTest(from);
  return isModel && !createsResources(from) && roleOf(from) !== "lab" && createsResources(to)
    ? "Only the platform's folders components/ and stages/, and a feature's component.ts, may import a component."
    : undefined;
};

/** The stages of each subject in `platform/`, as in `config/`. Each may import the code of those before it, and all types. */
const platformOrder = words("model checks deployed components stages");

function platformStage(file: string): string | undefined {
  if (/^platform\/(readyMade\/|apps\/images\/|\w+\/(section|model)\.ts)/.test(file)) return "model";
  const stage = /^platform\/(?:(?!features)\w+\/)?(\w+)\//.exec(file)?.[1] ?? "";
  return platformOrder.includes(stage) ? stage : undefined;
}

const platformStages: Rule = (imported) =>
  imported.isType ? undefined : inOrder(platformOrder, platformStage)(imported);

const featuresAreHandedDown: Rule = ({ from, to }) => {
  if (!to.startsWith("platform/features/") || isTest(from)) return undefined;
  if (folderBelow("platform/features", from) !== undefined) {
    if (roleOf(from) === "lab") return undefined;
    if (to === "platform/features/index.ts")
      return "A feature may not import the list of features.";
    return fixedName(to) && "Only its layer loads this file of a feature.";
  }
  const isBelow =
    /^(platform(?!\/features\/)|policies(?!\/index\.ts)|simulation|migrations)\//.test(from);
  return isBelow ? "Take the list of features as an argument." : undefined;
};

// The commands and the drills.

const commandsStandAlone: Rule = ({ from, to }) => {
  if (isTest(from)) return undefined;
  if (
    from.startsWith("platform/") &&
    /^cli\/(commands|commandLine)\//.test(to) &&
    roleOf(from) !== "lab"
  )
    return "A feature may not import a command.";
  const own = folderBelow("cli/commands", from);
  const other = folderBelow("cli/commands", to);
  return own && other && own !== other ? "A command may not import another command." : undefined;
};

/** Undefined for what all drills share. The drills of each feature are one subject. */
function subjectOf(file: string): string | undefined {
  const folder = folderBelow("tests/drills/features", file) ?? folderBelow("tests/drills", file);
  return folder === "harness" || folder === "grounds" ? undefined : folder;
}

const drillsStandAlone: Rule = ({ from, to }) =>
  layerOf(from) === "drills" &&
  !isTest(from) &&
  ![undefined, subjectOf(from)].includes(subjectOf(to))
    ? "A drill may not import another subject. Move what both need to tests/drills/grounds."
    : undefined;

const rules: readonly Rule[] = [
  layersPointDown,
  onlyTestSupport,
  coreKnowsNoPlatform,
  inOrder(baseOrder, baseFolder),
  configStages,
  componentFolders,
  inOrder(sharedOrder, (file) => folderBelow("components/shared", file)),
  inOrder(nodeOrder, (file) => folderBelow("components/talosNode", file)),
  inOrder(clusterOrder, (file) => folderBelow("components/hybridCluster", file)),
  onlyTheClusterValidates,
  modelCreatesNothing,
  platformStages,
  featuresAreHandedDown,
  inOrder(cliOrder, (file) => folderBelow("cli", file)),
  commandsStandAlone,
  drillsStandAlone,
];

/** Undefined if the import is allowed. */
export const importProblem = (imported: Import): string | undefined =>
  rules.map((rule) => rule(imported)).find((problem) => problem !== undefined);
