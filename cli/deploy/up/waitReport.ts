import { containersOf, ImagePulls } from "../../../components/shared/kubernetes/imagePulls";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import {
  type JsonObject,
  objectAt,
  objectsAt,
  templateText,
  textAt,
  valueAt,
} from "../../../base/json";
import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { emptySharesOf } from "../../../platform/apps/model/shareChecks";
import { printable } from "../../base/terminal/printable";
import { type ClusterReader, podReport, problemOf, secretsIn } from "../../health/pods/podReport";
import { safeMessage } from "../../health/pods/podText";
import { claimNamesOf, isDeleted, nameOf, phaseOf } from "../../stack/cluster/objects";
import type { PlannedResource } from "../guard/plan";
import { servedResource } from "./servedResource";

/*
 * The awaited object can be of any kind, also of one of the owner's, and its inputs can have placeholders. So only its
 * pods are read through a type.
 */

/** What is normal during a start is reported only after this time. */
const patienceSeconds = 60;

/** By API group and kind, the label with which an operator marks the pods of an object. */
const ownerLabels: Readonly<Record<string, string>> = {
  "serving.knative.dev/Service": "serving.knative.dev/service",
  "postgresql.cnpg.io/Cluster": "cnpg.io/cluster",
  "k8s.mariadb.com/MariaDB": "app.kubernetes.io/instance",
};

/** @returns undefined for an object without pods */
function podSelector(object: JsonObject): string | undefined {
  const group = textAt(object, "apiVersion").replace(/\/.*/, "");
  const label = ownerLabels[`${group}/${textAt(object, "kind")}`];
  if (label !== undefined) return `${label}=${nameOf(object)}`;
  if (group === "operator.knative.dev") return "";
  const labels = Object.entries(objectAt(object, "spec", "selector", "matchLabels"));
  return labels.map(([key, value]) => `${key}=${templateText(value)}`).join(",") || undefined;
}

const templateImages = (object: JsonObject): readonly string[] =>
  ["initContainers", "containers"]
    .flatMap((key) => objectsAt(object, "spec", "template", "spec", key))
    .map((container) => textAt(container, "image"));

const hasImage = (pod: Pod, image: string): boolean =>
  containersOf(pod.spec).some((container) => container.image === image);

function conditionText(condition: JsonObject): string {
  const details = [textAt(condition, "reason"), textAt(condition, "message")].filter(Boolean);
  return `${textAt(condition, "type")}: ${details.join(": ")}`;
}

const unmetConditions = (object: JsonObject): readonly string[] =>
  objectsAt(object, "status", "conditions")
    .filter(({ type, status }) => (status === "True") === textAt(type).includes("Fail"))
    .map(conditionText);

/** Knative asks the registry for the digest of a new revision, and creates no pod without it. */
const isUnresolved = (object: JsonObject, image: string): boolean =>
  valueAt(object, "status", "observedGeneration") === valueAt(object, "metadata", "generation") &&
  unmetConditions(object).some(
    (text) =>
      text.includes(`Unable to fetch image "${image}"`) &&
      /404 Not Found|MANIFEST_UNKNOWN|NAME_UNKNOWN/.test(text),
  );

/** Explains the wait for one Kubernetes resource. With `pulumi.com/waitFor`, the provider reports no pod. */
export class WaitReport {
  /** The latest reasons. */
  public reasons: readonly string[] = [];
  /** An image of the present spec that will never start. */
  public wrongImage: string | undefined;
  /** The application, if its pod refuses to start on a share of the present spec. */
  public withEmptyShare: string | undefined;
  readonly #pulls = new ImagePulls();
  readonly #shown = new Map<string, string>();
  readonly #inputs: JsonObject;
  readonly #namespace: string;
  #path: string | undefined;

  public constructor(private readonly resource: PlannedResource) {
    this.#inputs = (resource.after?.inputs ?? {}) as JsonObject;
    const metadata = this.#inputs["metadata"] ?? this.#inputs;
    this.#namespace = textAt(metadata, "namespace") || "default";
  }

  /** @returns the reasons that are new */
  public async observe(api: ClusterReader, waitedSeconds: number): Promise<readonly string[]> {
    this.wrongImage = undefined;
    this.withEmptyShare = undefined;
    const isRelease = this.resource.type === resourceType.release;
    const object = isRelease ? {} : await this.#read(api);
    const images = [
      ...templateImages(object),
      // A PostgreSQL cluster.
      textAt(object, "spec", "imageName"),
    ].filter(Boolean);
    // Charts share no label, so a release gets the pods of its namespace.
    const pods = (await this.#unreadyPods(api, isRelease ? "" : podSelector(object))).filter(
      // The pod of an earlier failed run stays until the new one is ready.
      (pod) =>
        textAt(object, "kind") !== "Deployment" || images.every((image) => hasImage(pod, image)),
    );
    const refused = this.#pulls.observe(pods);
    const isNew = (image: string): boolean =>
      !JSON.stringify(this.resource.before?.inputs ?? {}).includes(JSON.stringify(image));
    const wrongImage = images.find(
      (image) => refused.includes(image) || (isNew(image) && isUnresolved(object, image)),
    );

    const isLate = waitedSeconds >= patienceSeconds || wrongImage !== undefined;
    const reports = new Map<string, () => Promise<string>>();
    for (const problem of pods.map(problemOf)) {
      if (isLate || !problem.mayPass) reports.set(problem.kind, () => podReport(api, problem));
    }
    const own = [...unmetConditions(object), textAt(object, "status", "message")].filter(Boolean);
    for (const text of isLate && pods.length === 0 ? own.slice(0, 3) : []) {
      const line = `${textAt(object, "kind")} ${nameOf(object)}: ${text}`;
      reports.set(text, async () =>
        safeMessage(line, (await secretsIn(api, this.#namespace)) ?? []),
      );
    }
    const fresh = [...reports].filter(([key]) => !this.#shown.has(key));
    for (const [key, report] of fresh) this.#shown.set(key, await report());
    this.reasons = [...reports.keys()].flatMap((key) => this.#shown.get(key) ?? []);
    this.wrongImage = wrongImage && printable(wrongImage);
    const claims = claimNamesOf(objectAt(object, "spec", "template"));
    const isHeld = (pod: Pod): boolean =>
      emptySharesOf(pod).length > 0 && claimNamesOf(pod).every((claim) => claims.includes(claim));
    if (pods.some(isHeld)) this.withEmptyShare = this.#namespace;
    return fresh.flatMap(([key]) => this.#shown.get(key) ?? []);
  }

  async #read(api: ClusterReader): Promise<JsonObject> {
    if (this.#path === undefined) {
      const apiVersion = textAt(this.#inputs, "apiVersion");
      const base = apiVersion === "v1" ? "/api/v1" : `/apis/${apiVersion}`;
      const discovery = await api.ask({ method: "GET", path: base });
      const served = servedResource(discovery, textAt(this.#inputs, "kind"));
      if (served === undefined) return {};
      const scope = served.namespaced === true ? `/namespaces/${this.#namespace}` : "";
      this.#path = `${base}${scope}/${served.name ?? ""}/${textAt(this.#inputs, "metadata", "name")}`;
    }
    return objectAt(await api.ask({ method: "GET", path: this.#path }));
  }

  async #unreadyPods(api: ClusterReader, labelSelector?: string): Promise<readonly Pod[]> {
    if (labelSelector === undefined) return [];
    const path = `/api/v1/namespaces/${this.#namespace}/pods`;
    const list = await api.ask({ method: "GET", path, query: { labelSelector } });
    const ended = this.#inputs["kind"] === "Job" ? ["Succeeded"] : ["Succeeded", "Failed"];
    const pods: readonly Pod[] = objectsAt(list, "items");
    return pods.filter((pod) => !isReady(pod) && !ended.includes(phaseOf(pod)) && !isDeleted(pod));
  }
}
