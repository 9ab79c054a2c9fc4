import type { ResourceValidationArgs } from "@pulumi/policy";
import { bundledObjects } from "./yamlBundles";
import { afterPatches, changesOf } from "./patches/changes";
import { showingOnce } from "../engine/oncePerResource";
import { checkEach, known, collectUnknowns } from "../engine/unknown";
import { elementReaders, lazyRecord, textOrEmpty, valueAt } from "../../base/values";

/** A Kubernetes object of the program: a resource of its own, or a part of a list or YAML file. */
export interface KubernetesObject {
  readonly kind: string;
  /** "" for the core group. */
  readonly group: string;
  /** Throws while it is unknown, as the namespace does. */
  readonly name: string;
  /** "" when it has none. */
  readonly namespace: string;
  /** Its name in messages and exemptions, as far as it is known. */
  readonly subject: string;
  readonly object: unknown;
  /** It only changes some fields of an existing object. */
  readonly isPatch: boolean;
}

/** Matches "kubernetes:apps/v1:Deployment", but no Helm release and no YAML file. */
const objectType = /^kubernetes:(?!helm\.sh\/|yaml\/|kustomize\/)([^/]+)\/[^:]+:(\w+)$/;

function named(
  group: string,
  typeName: string,
  fallback: string,
  object: unknown,
): KubernetesObject {
  const kind = typeName.replace(/Patch$/, "");
  const at = (key: string): string => textOrEmpty(valueAt(object, "metadata", key));
  const nameOf = (): string => at("name") || fallback;
  const namespaceOf = (): string => at("namespace");
  const subjectOf = (): string => {
    const name = known(nameOf)?.value ?? fallback;
    const namespace = known(namespaceOf)?.value ?? "";
    return `${kind} '${namespace === "" ? name : `${namespace}/${name}`}'`;
  };
  return lazyRecord({
    kind: () => kind,
    group: () => group,
    object: () => object,
    isPatch: () => kind !== typeName,
    name: nameOf,
    namespace: namespaceOf,
    subject: subjectOf,
  }) as unknown as KubernetesObject;
}

/** Reads no name, which can be unknown. */
const withObject = (manifest: KubernetesObject, object: unknown): KubernetesObject =>
  Object.defineProperties({} as KubernetesObject, {
    ...Object.getOwnPropertyDescriptors(manifest),
    object: { value: object, enumerable: true },
  });

function showObjects(
  resource: ResourceValidationArgs,
  visit: (object: KubernetesObject) => void,
): void {
  const { type, name, props } = resource;
  const { patches, replaced } = changesOf(resource);
  const showChanged = (manifest: KubernetesObject): void => {
    if (replaced.length > 0 && replaced.includes(manifest.subject)) return;
    const own = patches.filter(({ target }) => target === manifest.subject);
    visit(own.length === 0 ? manifest : withObject(manifest, afterPatches(manifest.object, own)));
  };
  /** Items of a typed list may omit their kind. */
  const showItem = (item: unknown, fallback: string, group = "", kind = ""): void => {
    const ownGroup = /^(.*)\//.exec(textOrEmpty(valueAt(item, "apiVersion")))?.[1];
    show(ownGroup ?? group, textOrEmpty(valueAt(item, "kind")) || kind, fallback, item);
  };
  const show = (group: string, kind: string, fallback: string, object: unknown): void => {
    if (!kind.endsWith("List") || valueAt(object, "items") === undefined) {
      showChanged(named(group, kind, fallback, object));
      return;
    }
    collectUnknowns(
      elementReaders(valueAt(object, "items")).map((read, index) => () => {
        showItem(read(), `${fallback}.${index}`, group, kind.replace(/List$/, ""));
      }),
    );
  };
  const [, group = "", typeName] = objectType.exec(type) ?? [];
  if (typeName !== undefined) show(group === "core" ? "" : group, typeName, name, props);
  checkEach(bundledObjects(resource), (read) => {
    showItem(read(), name);
  });
}

/** Calls `visit` for every Kubernetes object of a resource. An unknown value hides no other object. */
export const eachObject = showingOnce(showObjects);

/** The objects of these kinds. */
export function objectsOf(
  resource: ResourceValidationArgs,
  kinds: readonly string[],
): readonly KubernetesObject[] {
  const found: KubernetesObject[] = [];
  eachObject(resource, (object) => {
    if (kinds.includes(object.kind)) found.push(object);
  });
  return found;
}

/** Whether two namespaces are the same, or one of them is unknown. */
export function mayBeIn(first: () => string, second: () => string): boolean {
  return known(() => (first() || "default") === (second() || "default"))?.value ?? true;
}
