import { randomInt } from "node:crypto";
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { isList, isObject, type JsonObject, objectAt, templateText, textAt } from "../../base/json";
import { simulatedVariable } from "../../config/run/simulatedRun";
import {
  type CreateRequest,
  type ResourceModel,
  InitFailedError,
  VendorError,
} from "../../simulation/plugins/model";
import {
  type KubernetesModels,
  offlineModels,
  type Token,
} from "../../simulation/plugins/providers/kubernetes";
import type { Properties } from "../../simulation/plugins/values";
import { ApiError } from "../../components/shared/kubernetes/connection";
import { ApiClient, UnknownKindError } from "./apiClient";
import { type ApiObject, type ObjectReference, referenceTo } from "./apiObject";
import { asInputs, asOutputs, withInputSpelling, withStringData } from "./drift";
import { isTakenForReady, NotReadyError, remove, untilReady } from "./readiness";
import type { ReleaseRequest } from "./chart";
import { asPendingUpgrade, installRelease, readRelease, removeRelease } from "./release";
import {
  isForced,
  managerKey,
  managerOf,
  previewCreation,
  previewUpdate,
  randomManager,
  relinquish,
} from "./serverSideApply";

/** One client for each kubeconfig, with its connections and the kinds that it discovered. */
const clients = new Map<string, ApiClient>();

/** @throws VendorError without a kubeconfig: the provider never uses that of the user */
function clientOf({ kubeconfig }: Properties): ApiClient {
  if (typeof kubeconfig !== "string" || kubeconfig === "") {
    throw new VendorError("kubernetes provider: no kubeconfig. Fix: set its argument 'kubeconfig'");
  }
  if (!clients.has(kubeconfig) && process.env[simulatedVariable] !== undefined) {
    // The official plugin writes this file, and never deletes it.
    writeFileSync(path.join(tmpdir(), `kubeconfig${randomInt(2 ** 32)}`), kubeconfig, {
      mode: 0o600,
    });
  }
  const client = clients.get(kubeconfig) ?? ApiClient.fromKubeconfig(kubeconfig);
  clients.set(kubeconfig, client);
  return client;
}

type Place = Pick<ObjectReference, "namespace" | "name">;

const idOf = ({ namespace, name }: Place): string =>
  namespace === undefined ? name : `${namespace}/${name}`;

const placeOf = (id: string): Place => {
  const [first = "", second] = id.split("/");
  return second === undefined ? { name: first } : { namespace: first, name: second };
};

/** Records an object in the state even if it does not become ready. */
function keeping(id: string, outputs: JsonObject) {
  return (error: unknown): never => {
    throw error instanceof NotReadyError
      ? new InitFailedError(error.message, { id, outputs })
      : error;
  };
}

/** The API server rejects the lab's addresses in a Service, so 127.20.0.1 becomes 10.20.0.1. */
export const externalIpOf = (address: string): string => address.replace(/^127\./, "10.");

function withoutLoopback(object: ApiObject): ApiObject {
  const spec = objectAt(object, "spec");
  const addresses = spec["externalIPs"];
  if (object.kind !== "Service" || !isList(addresses)) return object;
  const externalIPs = addresses.map((address) => externalIpOf(templateText(address)));
  return { ...object, spec: { ...spec, externalIPs } };
}

const objectOf = (inputs: Properties, token: Token): ApiObject =>
  withoutLoopback({ ...inputs, ...token } as unknown as ApiObject);

/** @param outputs of the object in the state; undefined for a creation */
async function applied(
  object: ApiObject,
  { config, timeoutSeconds, signal }: Omit<CreateRequest, "inputs">,
  outputs?: Properties,
): Promise<{ readonly id: string; readonly outputs: JsonObject }> {
  const client = clientOf(config);
  await client.awaitKind(object.apiVersion, object.kind, signal);
  const manager = managerOf(object, outputs);
  const made = await client.apply(object, { manager, takesOver: isForced(object, config) });
  const id = idOf(referenceTo(made));
  const outputsOf = (live: ApiObject): JsonObject => ({
    ...asOutputs(live),
    [managerKey]: manager,
  });
  const ready = isTakenForReady(made)
    ? made
    : await untilReady(client, made, { timeoutSeconds, signal }).catch(
        keeping(id, outputsOf(made)),
      );
  return { id, outputs: outputsOf(ready) };
}

/** An object of any kind, by server-side apply. An object that already exists is taken over. */
const object = (token: Token): ResourceModel => ({
  ...offlineModels.object(token),
  create: ({ inputs, ...creation }) => applied(objectOf(inputs, token), creation),
  update: async ({ news, ...change }) => {
    const wanted = objectOf(news, token);
    const { outputs } = await applied(wanted, change, change.outputs).catch((error: unknown) => {
      // After a failed wait, the official plugin reads the object again, which a cancelled run cannot do.
      if (!change.signal.aborted || !(error instanceof InitFailedError)) throw error;
      throw new VendorError(`${error.message}\nunable to get cluster state: context canceled`);
    });
    const former = managerOf(objectOf(change.inputs, token), change.outputs);
    if (former !== outputs[managerKey]) await relinquish(clientOf(change.config), wanted, former);
    return outputs;
  },
  dryRun: ({ inputs, config }, olds) =>
    olds === undefined
      ? previewCreation(clientOf(config), objectOf(inputs, token))
      : previewUpdate(clientOf(config), objectOf(inputs, token), olds.outputs, config),
  read: async ({ id, config, inputs, outputs: recorded }) => {
    const client = clientOf(config);
    const live = await client.get({ ...token, ...placeOf(id) });
    if (live === undefined) return undefined;
    if (Object.keys(inputs).length === 0)
      return { ...asInputs(live), [managerKey]: randomManager() };
    const wanted = objectOf(inputs, token);
    const options = { manager: managerOf(wanted, recorded), takesOver: true, isDryRun: true };
    // The API server refuses to apply some objects again, such as one that is being deleted.
    const again = await client.apply(wanted, options).catch((error: unknown) => {
      if (error instanceof ApiError) return live;
      throw error;
    });
    const outputs = asOutputs(withStringData(live, inputs));
    const words = withInputSpelling(inputs, asOutputs(withStringData(again, inputs)), outputs);
    return isObject(words) ? words : outputs;
  },
  delete: ({ id, config, signal }) =>
    remove(clientOf(config), { ...token, ...placeOf(id) }, { signal }),
});

/** A kind that no longer exists is no failure. A missing namespace is one. */
function failPatchDeletion(error: unknown): void {
  if (error instanceof UnknownKindError) return;
  if (!(error instanceof ApiError) || !error.message.includes("Required value")) throw error;
  throw new VendorError(
    `the patch manages a required field, and needs the option retainOnDelete: ${error.message}`,
  );
}

/**
 * Single fields of an object that another program created. A deletion releases the fields without a look at the
 * object. So it creates a missing object, or fails if that has required fields.
 */
const patch = (token: Token): ResourceModel => ({
  ...object(token),
  ...offlineModels.patch(token),
  dryRun: async ({ inputs, config }, olds) => {
    if (olds) await previewUpdate(clientOf(config), objectOf(inputs, token), olds.outputs, config);
  },
  delete: async ({ inputs, outputs, config }) => {
    const patched = objectOf(inputs, token);
    await relinquish(clientOf(config), patched, managerOf(patched, outputs)).catch(
      failPatchDeletion,
    );
  },
});

function requestOf(inputs: Properties): ReleaseRequest {
  const repository = textAt(inputs, "repositoryOpts", "repo");
  return {
    name: textAt(inputs, "name"),
    namespace: textAt(inputs, "namespace") || "default",
    chart: textAt(inputs, "chart"),
    ...(repository !== "" && { repository }),
    version: textAt(inputs, "version"),
    ...(inputs["dependencyUpdate"] === true && { dependencies: "declared" }),
    values: isObject(inputs["values"]) ? inputs["values"] : {},
  };
}

async function installed({ inputs, config, signal }: CreateRequest) {
  const { timeout, skipAwait } = inputs;
  const request = requestOf(inputs);
  const id = idOf(request);
  const client = clientOf(config);
  if (inputs["createNamespace"] === true) {
    const namespace = {
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: request.namespace },
    };
    await client.apply(namespace, { manager: "helm", takesOver: true });
  }
  const release = await installRelease(client, request, {
    signal,
    skipAwait: skipAwait === true,
    timeoutSeconds: typeof timeout === "number" ? timeout : undefined,
  }).catch(keeping(id, {}));
  return { id, outputs: { status: { revision: release.revision, status: "deployed" } } };
}

/** A Helm release: the objects of the chart's model. */
const release: ResourceModel = {
  ...offlineModels.release,
  create: installed,
  update: async ({ news, ...change }) => {
    const upgrade = () => installed({ ...change, inputs: news });
    return (await asPendingUpgrade(clientOf(change.config), requestOf(news), upgrade)).outputs;
  },
  read: async ({ id, config }) => {
    const { namespace = "default", name } = placeOf(id);
    const found = await readRelease(clientOf(config), { namespace, name });
    if (found === undefined) return undefined;
    return { ...found.request, status: { revision: found.revision, status: "deployed" } };
  },
  delete: ({ id, config, signal }) => {
    const { namespace = "default", name } = placeOf(id);
    return removeRelease(clientOf(config), { namespace, name }, { signal });
  },
};

/** The models of the Kubernetes provider on a real API server. */
export const apiServerModels: KubernetesModels = { object, patch, release };
