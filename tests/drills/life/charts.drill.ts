import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseDocument } from "yaml";
import { charts as catalog, type InstalledChart } from "../../../catalog";
import { defaultVersions } from "../../../catalog/images";
import { isActive, nameOf } from "../../../cli/stack/cluster/objects";
import { isReplica } from "../../../cli/deploy/nodes/volumes";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import { type JsonObject, textAt } from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { ApiClient } from "../../../lab/kubernetes/apiClient";
import { definitions } from "../../../lab/kubernetes/definitions/schema";
import type { Finished, Lab } from "../../../lab/lab";
import type { Declaration } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";

/** Changes the state as if an earlier release had installed another version of a chart. */
async function setInstalled(lab: Lab, chart: InstalledChart, version: string): Promise<void> {
  const state = await lab.cli.state();
  for (const { type, inputs = {}, outputs = {} } of state.deployment.resources) {
    if (type !== resourceType.release || inputs["name"] !== chart.release) continue;
    for (const properties of [inputs, outputs]) Object.assign(properties, { version });
  }
  await lab.cli.importState(state);
}

/** `pulumi up` with a `helm` that downloads nothing: the chart sealed-secrets has these CRDs. */
function upWith(lab: Lab, crds: readonly object[]): Promise<Finished> {
  const bin = path.join(lab.directory, "helm");
  const directory = path.join(bin, "sealed-secrets", "crds");
  mkdirSync(directory, { recursive: true });
  writeFileSync(
    path.join(directory, "all.yaml"),
    crds.map((crd) => JSON.stringify(crd)).join("\n---\n"),
  );
  const script =
    '#!/bin/sh\nfor last; do :; done\ncp -r "$(dirname "$0")/sealed-secrets" "$last"\n';
  writeFileSync(path.join(bin, "helm"), script, { mode: 0o700 });
  const PATH = [bin, lab.forOperators.env["PATH"]].join(path.delimiter);
  return lab.pulumi(["up", "--yes", "--skip-preview"], { PATH });
}

async function definitionsFirst(context: DrillContext, client: ApiClient): Promise<void> {
  const { lab } = context.stage;
  const added = definitions("bitnami.com/v1alpha1", "Namespaced", "Example");
  const kind = { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition" };
  const reference = { ...kind, name: "examples.bitnami.com" };
  const exists = async (): Promise<boolean> => (await client.get(reference)) !== undefined;
  await setInstalled(lab, catalog.sealedSecrets, "2.18.0");
  const { output } = await upWith(lab, [...added, { ...kind, metadata: { name: "invalid" } }]);
  const stops = output.includes("cannot apply the CRD invalid");
  context.check("an invalid CRD stops the upgrade", stops ? "" : output, "");
  context.check("the other CRD is not applied", await exists(), false);
  const { code } = await upWith(lab, added);
  context.check("the next run applies the new CRD", [code, await exists()], [0, true]);
  await client.delete(reference);
}

async function oneAtATime(context: DrillContext, client: ApiClient): Promise<void> {
  const { lab, stackFile } = context.stage;
  const readyPods = async () =>
    (await client.list("v1", "Pod")).filter(
      (pod: JsonObject) => isReplica(pod) && isActive(pod) && isReady(pod),
    );
  // As the active server does. A rolling update of Kubernetes would restart this pod second.
  const active = { apiVersion: "v1", kind: "Pod", namespace: "vault", name: "openbao-1" };
  await client.patch(active, { metadata: { labels: { "openbao-active": "true" } } });
  const old = (await readyPods()).map(({ metadata }) => textAt(metadata, "uid"));
  const changed = parseDocument(stackFile);
  changed.setIn(["config", "hybrid:vault", "memoryMiB"], 480);
  changed.setIn(["config", "hybrid:dns", "versions", "mariaDb"], `${defaultVersions.mariaDb}1`);
  lab.configure(changed.toString());
  const restarted = new Set<string>();
  const ofService = (names: Iterable<string>, service: string): readonly string[] =>
    [...names].filter((name) => name.startsWith(service));
  const up = lab.upAgain();
  let [result, leastReady]: [Finished | undefined, number] = [undefined, 3];
  while (result === undefined) {
    result = await Promise.race([up, sleep(300, undefined)]);
    const pods = await readyPods();
    for (const { metadata } of pods)
      if (!old.includes(textAt(metadata, "uid"))) restarted.add(metadata.name);
    const counts = ["galera", "openbao"].map(
      (service) => ofService(pods.map(nameOf), service).length,
    );
    leastReady = Math.min(leastReady, ...counts);
  }
  context.check("'pulumi up' succeeds", result.code === 0 ? "" : result.output, "");
  context.check(
    "it ends after all Galera pods restarted",
    ofService(restarted, "galera").length,
    3,
  );
  context.check("the active Vault pod is last", ofService(restarted, "openbao"), [
    "openbao-0",
    "openbao-2",
    "openbao-1",
  ]);
  context.check("two pods of each were always ready", leastReady >= 2, true);
}

/** The lab's registry lacks a tag that ends in `.404`. */
async function wrongVersion(context: DrillContext, client: ApiClient): Promise<void> {
  const { lab, stackFile } = context.stage;
  const upTo = (version: string): Promise<Finished> => {
    const changed = parseDocument(stackFile);
    changed.setIn(["config", "hybrid:dns", "versions", "mariaDb"], version);
    lab.configure(changed.toString());
    return lab.upAgain();
  };
  const ready = async () =>
    (await client.list("v1", "Pod", { labelSelector: "app.kubernetes.io/name=mariadb" }))
      .filter(isReady)
      .map(({ metadata }) => textAt(metadata, "uid"));
  const wrong = await upTo(defaultVersions.mariaDb.replace(/\d+$/, "404"));
  const fails = wrong.code !== 0 && wrong.output.includes("correct dns.versions.mariaDb");
  context.check("'pulumi up' fails with the fix", fails ? "" : wrong.output, "");
  const running = await ready();
  context.check("ready pods", running.length, 2);
  const { code, output } = await upTo(defaultVersions.mariaDb);
  context.check("with the former version, it succeeds", code === 0 ? "" : output, "");
  const isOld = (await ready()).map((uid) => running.includes(uid));
  context.check("it ends after the third pod is replaced", isOld.toSorted(), [false, true, true]);
}

export const charts: Declaration = {
  name: "charts",
  description: "charts are upgraded: CRDs first, Galera and Vault one pod at a time",
  tools: ["cluster"],
  run: async (context) => {
    const { lab } = context.stage;
    const cluster = await context.step("every pod is ready", () => context.stage.cluster());
    await context.step("Cilium is two minor versions behind", async () => {
      await setInstalled(lab, catalog.cilium, "1.18.0");
      const { code, output } = await lab.pulumi(["preview"]);
      const isRejected =
        code !== 0 && output.includes("cilium: upgrade one minor version at a time");
      context.check("the preview rejects the upgrade", isRejected ? "" : output, "");
      await setInstalled(lab, catalog.cilium, catalog.cilium.version);
    });
    await context.step("a chart has a new CRD", () => definitionsFirst(context, cluster.client()));
    await context.step("a wrong version of MariaDB", () => wrongVersion(context, cluster.client()));
    await context.step("Galera and Vault change", () => oneAtATime(context, cluster.client()));
  },
};
