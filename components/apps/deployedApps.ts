import { variablesSecret } from "../../config/model/apps/external";
import { loginObjectOf, servicesBySecrets } from "../../config/model/apps/services";
import { claimedGib } from "../../config/model/cost/quantity";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../config/base/json";
import type {
  DeployedApp,
  DeployedMount,
  DeployedVolume,
} from "../../config/deployed/apps/changes";
import { resourceType } from "../../config/base/pulumi/resourceTypes";
import { deployedResources } from "../../config/base/pulumi/stackState";
import { toStrings } from "../../config/base/values";
import { hcloudStorageClass } from "../../config/model/storage/volumeClasses";
import { homeAccessLabel } from "../home/names";
import { datastoreAnnotation, datastoreOf, machineAnnotation } from "./claims";
import { type ContainerText, textsOfPod } from "./expansion";
import { sharedStorageClass } from "./sharedVolume";

function mountsOf(deployment: JsonObject): readonly DeployedMount[] {
  const pod = objectAt(deployment, "spec", "template", "spec");
  const claims = new Map(
    objectsAt(pod, "volumes").map((one) => [
      textAt(one, "name"),
      textAt(one, "persistentVolumeClaim", "claimName"),
    ]),
  );
  return objectsAt(pod, "containers")
    .flatMap((container) => objectsAt(container, "volumeMounts"))
    .map((mount) => ({
      path: textAt(mount, "mountPath"),
      claim: claims.get(textAt(mount, "name")) ?? "",
      directory: textAt(mount, "subPath") || ".",
      isReadOnly: mount["readOnly"] === true,
    }));
}

const childrenOfApps = (resources: JsonObject, type: string) =>
  Object.entries(resources).flatMap(([urn, resource]) => {
    const [, resourceName] = urn.split(`hybrid:app:App$${type}::`);
    return resourceName === undefined
      ? []
      : [{ resourceName, object: objectAt(resource, "outputs") }];
  });

/** Commands, arguments and variables of the deployed pods of an application. */
export const textsInState = (resources: JsonObject, name: string): readonly ContainerText[] =>
  ["kubernetes:apps/v1:Deployment", "kubernetes:batch/v1:CronJob"]
    .flatMap((type) => childrenOfApps(resources, type))
    .filter(({ object }) => textAt(object, "metadata", "namespace") === name)
    .flatMap(({ object }) => [object, objectAt(object, "spec", "jobTemplate")])
    .flatMap((owner) => textsOfPod(objectAt(owner, "spec", "template", "spec")));

/** The names of the deployed Secrets of an application. */
export const secretsInState = (resources: JsonObject, name: string): readonly string[] =>
  childrenOfApps(resources, "kubernetes:core/v1:Secret")
    .filter(({ object }) => textAt(object, "metadata", "namespace") === name)
    .map(({ object }) => textAt(object, "metadata", "name"));

const nameOf = (object: JsonObject): string => textAt(object, "metadata", "name");

/** An application can be named `backup` itself, but its pod has no container `restic`. */
const backedUpClaims = (cronJobs: readonly JsonObject[]): readonly string[] =>
  cronJobs
    .filter((job) => nameOf(job) === "backup")
    .map((job) => objectAt(job, "spec", "jobTemplate", "spec", "template", "spec"))
    .filter((pod) => objectsAt(pod, "containers").some(({ name }) => name === "restic"))
    .flatMap((pod) => objectsAt(pod, "volumes"))
    .flatMap((volume) => textAt(volume, "persistentVolumeClaim", "claimName") || []);

/** @param resources type and outputs of each resource of a state, by URN */
export function appsInState(resources: JsonObject): readonly DeployedApp[] {
  const children = (type: string) => childrenOfApps(resources, type);
  const claims = children(resourceType.claim);
  const passwords = children("random:index/randomPassword:RandomPassword");
  const byNamespace = (type: string) => {
    const objects = children(type).map(({ object }) => object);
    return (namespace: string): readonly JsonObject[] =>
      objects.filter((object) => textAt(object, "metadata", "namespace") === namespace);
  };
  const secretsIn = byNamespace("kubernetes:core/v1:Secret");
  const configMapsIn = byNamespace("kubernetes:core/v1:ConfigMap");
  const cronJobsIn = byNamespace("kubernetes:batch/v1:CronJob");
  const deploymentsIn = byNamespace("kubernetes:apps/v1:Deployment");
  const outputs = new Map(
    Object.entries(resources)
      .filter(([urn]) => urn.includes("hybrid:app:App::"))
      .map(([urn, app]) => [urn.split("hybrid:app:App::")[1], objectAt(app, "outputs")]),
  );
  return children("kubernetes:core/v1:Namespace").map((namespace) => {
    const name = textAt(namespace.object, "metadata", "name");
    const volumes = claims.flatMap(({ object }): readonly DeployedVolume[] => {
      const storageClass = textAt(object, "spec", "storageClassName");
      if (textAt(object, "metadata", "namespace") !== name || storageClass === sharedStorageClass)
        return [];
      const datastore = datastoreOf(storageClass);
      const isChosen = textAt(object, "metadata", "annotations", datastoreAnnotation) !== "";
      const machine = textAt(object, "metadata", "annotations", machineAnnotation);
      return [
        {
          ...(machine !== "" && { machine }),
          ...(datastore !== undefined && { datastore: { name: datastore, isChosen } }),
          name: textAt(object, "metadata", "name"),
          sizeGiB: claimedGib(textAt(object, "spec", "resources", "requests", "storage")) ?? 0,
          site: storageClass === hcloudStorageClass ? "vps" : "home",
        },
      ];
    });
    const { urls, generatedSecrets: listed } = outputs.get(namespace.resourceName) ?? {};
    // Earlier releases have a resource for each.
    const generatedSecrets = passwords.flatMap(({ resourceName }) => {
      const [, owner, variable = ""] = /^(.*)-(\w+)$/.exec(resourceName) ?? [];
      return owner === namespace.resourceName ? [variable] : [];
    });
    const { key, value } = homeAccessLabel;
    const isHomeOnly = textAt(namespace.object, "metadata", "labels", key) === value;
    const secrets = secretsIn(name).map(nameOf);
    const hasExternalPods = secrets.includes(variablesSecret);
    const hasProxy = configMapsIn(name).map(nameOf).includes(loginObjectOf(name));
    const mounts = deploymentsIn(name).flatMap(mountsOf);
    return {
      name,
      volumes,
      generatedSecrets: [...new Set([...toStrings(listed), ...generatedSecrets])],
      services: servicesBySecrets(name, secrets, hasProxy),
      backedUp: backedUpClaims(cronJobsIn(name)),
      hostnames: toStrings(urls).map((url) => url.replace("https://", "")),
      ...(mounts.length > 0 && { mounts }),
      ...(isHomeOnly && { isHomeOnly }),
      ...(hasExternalPods && { hasExternalPods }),
    };
  });
}

/** The applications in the state of this stack. */
export const deployedApps = async (): Promise<readonly DeployedApp[]> =>
  appsInState(await deployedResources());
