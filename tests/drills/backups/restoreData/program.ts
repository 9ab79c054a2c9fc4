import { nameOf, namespaceOf } from "../../../../cli/stack/cluster/objects";
import { type Deployer, programObject } from "../../../../cli/commands/restore/data/deployer";
import { flavors } from "../../../../components/vault/flavors";
import { type JsonObject, objectAt, textAt } from "../../../../base/json";
import { ownValue } from "../../../../base/values";
import { installOperators, withoutDownload } from "../backup/setup";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { vaultChartObjects } from "../../grounds/realNode/pods/vaultChart";
import { secrets } from "../backup/stack";
import { renderProgram } from "../../grounds/program";
import type { Rendered } from "../../../support/renderStack";
import { type Project, sections } from "./project";

/* The program under mocks, in place of the engine: the charts of the core have no images here. */

/** What the node can run of one resource. */
function runnable({ inputs: one }: Rendered): readonly JsonObject[] {
  if (one["name"] === flavors.openbao.chart.release)
    return vaultChartObjects(objectAt(one, "values", "server"));
  return "kind" in one && one["type"] !== "kubernetes.io/tls" ? [withoutDownload(one)] : [];
}

const idOf = ({ type, name }: Rendered): string => `${type}::${name}`;

const urnOf = (one: Rendered): string =>
  `urn:pulumi:drill::hybrid::${[...one.parents.map((id) => id.split("::")[0]), idOf(one)].join("$")}`;

/** Applies the objects that are not deferred, and awaits them as the provider does. Each is applied once. */
export async function drillDeployer(context: Context, { seed }: Project): Promise<Deployer> {
  const { stage } = context;
  const program = await renderProgram(sections, { seed, secrets });
  const all = program.resourcesOf("vault", "backups", "features", "apps");
  const applied = new Set<Rendered>();
  let hasOperators = false;
  const deploy: Deployer["deploy"] = async (title, deferred) => {
    console.log(
      `${title}, without ${deferred.map(({ kind, name }) => `${kind} ${name}`).join(", ") || "nothing"}`,
    );
    const left = new Set<string>();
    for (const one of all) {
      const follows = [...one.parents, ...one.dependsOn].some((id) => left.has(id));
      if (follows || deferred.some(({ urn }) => urn === urnOf(one))) left.add(idOf(one));
    }
    const due = all.filter((one) => !left.has(idOf(one)) && !applied.has(one));
    const objects = due.flatMap(runnable);
    if (!hasOperators) await installOperators(context, program, all.flatMap(runnable));
    hasOperators = true;
    await context.eventually("the cluster accepts the objects", undefined, () =>
      stage.apply(objects),
    );
    for (const one of due) applied.add(one);
    for (const object of objects) {
      const kind = textAt(object, "kind");
      const condition = ownValue(
        { Deployment: "Available", Job: "Complete", Cluster: "Ready" },
        kind,
      );
      if (condition === undefined) continue;
      await stage.kubectl(
        "wait",
        `--for=condition=${condition}`,
        "--timeout=600s",
        "-n",
        namespaceOf(object),
        `${kind}/${nameOf(object)}`,
      );
    }
  };
  return {
    get objects() {
      return all
        .filter((one) => !applied.has(one))
        .map((one) => programObject(urnOf(one), one.type, one.inputs));
    },
    apps: program.settings.apps.map(({ name }) => name),
    deploy,
  };
}
