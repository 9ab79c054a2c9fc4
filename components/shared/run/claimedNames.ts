import { ofRun } from "../../../base/pulumi/run";
import { textFix } from "../../../config/problems/fix";
import { throwProblems } from "../../../config/problems/inCode";

/** The names that this run has claimed, each after its kind. */
const taken = ofRun(() => new Set<string>());

const claims = {
  cluster: { label: "settings.cluster.name", fix: "give each cluster its own name" },
  node: { label: "settings.nodes", fix: "give the nodes of each cluster their own names" },
  provider: { label: "providers", fix: "give each further cluster its own, in this option" },
};

/** The names of nodes and of default providers do not contain that of their cluster, and can no longer change. */
export function claimNames(kind: keyof typeof claims, names: readonly string[]): void {
  const { label, fix } = claims[kind];
  const repeated = names.filter((name) => taken().has(`${kind} ${name}`));
  if (repeated.length > 0) {
    const message = `expected a new ${kind}, got ${repeated.join(", ")}, which this program already has`;
    throwProblems([{ path: label, label, message, ...textFix(fix) }]);
  }
  for (const name of names) taken().add(`${kind} ${name}`);
}
