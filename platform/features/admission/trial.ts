import { randomBytes } from "node:crypto";
import { NotYet, type Wait } from "../../../cli/base/wait";
import type { Cluster } from "../../../cli/stack/cluster/cluster";
import { type JsonObject, mergeJson, objectAt, objectsAt, textAt } from "../../../base/json";
import { admissionPolicy, cel } from "../../../base/kubernetes/admissionPolicy";
import { hasClusterRights, hasController, isNotFromProgram } from "./rule";
import { nameLabel } from "./scope";

/*
 * The API server judges the existing objects. It gets a copy of each planned policy that only warns, and only about
 * the dry runs of this trial. So copies that a killed command leaves have no effect, and the next trial deletes them.
 */

/** The label of the copies, and the annotation that marks a dry run. */
const trialKey = "hybrid.cluster/admission-trial";
const prefix = "trial-";
const group = "/apis/admissionregistration.k8s.io/v1";
const collections = {
  ValidatingAdmissionPolicy: `${group}/validatingadmissionpolicies`,
  ValidatingAdmissionPolicyBinding: `${group}/validatingadmissionpolicybindings`,
};

/** The messages of the last policy. The API server loads policies in order, so `judged` proves that it has all. */
const signals = { judged: "judged", reachesWebhook: "reaches the webhook" };
const signalPolicy = "hybrid-signals";

export interface Verdict {
  /** What each rule would report if the object were created again. */
  readonly refusals: readonly { readonly rule: string; readonly message: string }[];
  /** Whether Gatekeeper would be asked then. */
  readonly reachesWebhook: boolean;
}

export interface TrialContext {
  readonly cluster: Cluster;
  readonly wait: Wait;
  readonly interruption: AbortSignal;
}

/** Judges the object at a path. Undefined if it does not exist. */
export type Judge = (path: string, object: JsonObject) => Promise<Verdict | undefined>;

function copyOf(policy: JsonObject, id: string, namespaces: readonly string[]): JsonObject[] {
  const name = prefix + textAt(policy, "metadata", "name");
  const head = {
    apiVersion: textAt(policy, "apiVersion"),
    metadata: { name, labels: { [trialKey]: id } },
  };
  const isTrial = `object.metadata.?annotations[?${cel(trialKey)}].orValue('') == ${cel(id)}`;
  const spec = mergeJson(objectAt(policy, "spec"), {
    matchConstraints: {
      namespaceSelector: {
        matchExpressions: [{ key: nameLabel, operator: "In", values: namespaces }],
      },
    },
    matchConditions: [
      { name: "is-trial", expression: isTrial },
      ...objectsAt(policy, "spec", "matchConditions"),
    ],
    // An update may keep the violations that the object has. Its recreation may not.
    variables: objectsAt(policy, "spec", "variables").map((variable) =>
      variable["name"] === "known" ? { ...variable, expression: "[]" } : variable,
    ),
  });
  return [
    { ...head, kind: "ValidatingAdmissionPolicy", spec },
    {
      ...head,
      kind: "ValidatingAdmissionPolicyBinding",
      spec: { policyName: name, validationActions: ["Warn"] },
    },
  ];
}

const signalling = (): JsonObject =>
  admissionPolicy({
    name: signalPolicy,
    resources: [{ group: "*", resources: ["*"] }],
    operations: ["UPDATE"],
    failsOpen: true,
    refusals: [
      { when: "true", message: cel(signals.judged) },
      {
        when: `${isNotFromProgram} && !(${hasController} && ${hasClusterRights})`,
        message: cel(signals.reachesWebhook),
      },
    ],
  })[0] as JsonObject;

/** The client that has set most of an object's content. It would create the object again. */
function authorOf(object: JsonObject): string {
  const sizeOf = (entry: JsonObject): number =>
    JSON.stringify({ ...objectAt(entry, "fieldsV1"), "f:metadata": null }).length;
  const [author] = objectsAt(object, "metadata", "managedFields")
    .filter(({ subresource }) => subresource === undefined)
    .toSorted((first, second) => sizeOf(second) - sizeOf(first));
  return textAt(author, "manager") || "unknown";
}

const ofCopy = new RegExp(
  `^Validation failed for ValidatingAdmissionPolicy '${prefix}(hybrid-[^']+)' with binding '[^']+': (.*)`,
);

/** @returns the messages of the copies, or undefined if the object is gone */
async function dryRun(cluster: Cluster, id: string, path: string, author: string) {
  const messages: { policy: string; message: string }[] = [];
  const onWarning = (warning: string): void => {
    const [, policy, message = ""] = ofCopy.exec(warning) ?? [];
    if (policy !== undefined) messages.push({ policy, message });
  };
  try {
    await cluster.ask({
      method: "PATCH",
      path,
      query: { dryRun: "All", fieldManager: author },
      contentType: "application/merge-patch+json",
      body: { metadata: { annotations: { [trialKey]: id } } },
      onWarning,
    });
  } catch (error) {
    // Another policy or a webhook can refuse the dry run after the copies have judged it.
    if (messages.length > 0) return messages;
    if ((await cluster.find(path)) === undefined) return undefined;
    throw error;
  }
  return messages;
}

const judgeOf =
  ({ cluster, wait, interruption }: TrialContext, id: string): Judge =>
  async (path, object) => {
    interruption.throwIfAborted();
    const author = authorOf(object);
    // Admission knows Kubernetes by its user, which a dry run of the administrator lacks.
    if (author === "kube-controller-manager") return { refusals: [], reachesWebhook: false };
    const look = async (): Promise<Verdict | NotYet | undefined> => {
      const messages = await dryRun(cluster, id, path, author);
      if (messages === undefined) return undefined;
      const has = (signal: string): boolean =>
        messages.some(({ policy, message }) => policy === signalPolicy && message === signal);
      if (!has(signals.judged)) return new NotYet();
      const refusals = messages
        .filter(({ policy }) => policy !== signalPolicy)
        .map(({ policy, message }) => ({ rule: policy.replace("hybrid-", ""), message }));
      return { refusals, reachesWebhook: has(signals.reachesWebhook) };
    };
    return wait.until(look, { what: `the API server's verdict on ${path}`, seconds: 60 });
  };

async function deleteCopies(cluster: Cluster, labelSelector: string): Promise<void> {
  for (const path of Object.values(collections))
    await cluster.ask({ method: "DELETE", path, query: { labelSelector } });
}

/** A trial that starts deletes the copies of every other. An object would then pass a rule that has not seen it. */
async function requireCopies(
  cluster: Cluster,
  labelSelector: string,
  count: number,
): Promise<void> {
  const lists = Object.values(collections).map((path) => cluster.list(path, { labelSelector }));
  if ((await Promise.all(lists)).flat().length !== count)
    throw new Error("another run has checked them at the same time");
}

/**
 * Lets `work` ask what planned policies would refuse in some namespaces. No object of the owner changes.
 *
 * @param policies each a ValidatingAdmissionPolicy of `policyOf`
 */
export async function withTrial<Result>(
  context: TrialContext,
  policies: readonly JsonObject[],
  namespaces: readonly string[],
  work: (judge: Judge) => Promise<Result>,
): Promise<Result> {
  const id = randomBytes(8).toString("hex");
  const copies = [...policies, signalling()].flatMap((policy) => copyOf(policy, id, namespaces));
  const [{ cluster }, own] = [context, `${trialKey}=${id}`];
  await deleteCopies(cluster, trialKey);
  try {
    for (const copy of copies)
      await cluster.create(collections[copy["kind"] as keyof typeof collections], copy);
    const result = await work(judgeOf(context, id));
    await requireCopies(cluster, own, copies.length);
    return result;
  } finally {
    // Its error would hide that of the work, and a copy that stays has no effect.
    await deleteCopies(cluster.impatient, own).catch(() => undefined);
  }
}
