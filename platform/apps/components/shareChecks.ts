import { posix } from "node:path";
import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { isSystemFile, marksDirectory } from "../../readyMade/foreignFiles";
import { images } from "../../../catalog/images";
import { objectAt, textAt } from "../../../base/json";
import { containerSecurity } from "../../../base/kubernetes/containerSecurity";
import { scriptFile } from "../../../base/kubernetes/scriptFile";
import { isRestore } from "../../../config/run/restoreRun";
import { deployedResources } from "../../../base/pulumi/stackState";
import type { App } from "../model/apps";
import { isExternal } from "../model/external";
import {
  checkContainerName,
  emptyShareCode,
  shareCheckLabel,
  shareCheckName,
} from "../model/shareChecks";
import { shareName } from "../../../config/model/storage/machineShares";
import { sharedDirectoriesOf } from "../model/sharedDirectories";
import { savedClaimName, sharedClaimName } from "../../../config/model/storage/sharedVolume";
import type { AnyShare } from "../../../config/sections/sharedStorage";
import { nobody } from "../../backups/components/claims/pods";
import { restoreMarker } from "../../backups/components/names";
import { memory } from "./container";
import { escapeDollars } from "./expansion";
import { podVolume } from "./mounts";
import { affinityOf, chosenNodes } from "./nodes";

/*
 * Keeps an application from starting on an empty share in place of a lost one. A Job leaves the application's mark on
 * each writable share. A ConfigMap then lists these shares by their names, which outlast a disk or a server. From then
 * on, the first step of each pod refuses a listed share that has neither that mark nor the application's files.
 * The Job of an application that joins others on a share leaves no mark while that share is empty.
 */

type Container = k8s.types.input.core.v1.Container;

export const checkPaths = { share: "/share", known: "/known" } as const;

const script = scriptFile(__dirname, "shareCheck.sh", {
  SHARE: checkPaths.share,
  KNOWN: checkPaths.known,
  MARKS: marksDirectory,
  RESTORE_MARKER: restoreMarker,
  IGNORED: isSystemFile,
  EMPTY_SHARE_CODE: emptyShareCode,
});

interface WrittenShare {
  /** Its key in the stack file. */
  readonly name: string;
  readonly storage: AnyShare;
  readonly directories: readonly string[];
}

function writtenShares(app: App): readonly WrittenShare[] {
  const byClaim = new Map<string, WrittenShare>();
  for (const { share = shareName({}), storage, directory } of sharedDirectoriesOf(app, app)) {
    if (storage === undefined || storage.readOnly === true) continue;
    const { directories = [] } = byClaim.get(savedClaimName(storage)) ?? {};
    const all = [...directories, posix.join(directory, ".")];
    byClaim.set(savedClaimName(storage), { name: share, storage, directories: all });
  }
  return [...byClaim.values()];
}

const knownVolume = podVolume("shares");

type Variables = Readonly<Record<string, pulumi.Input<string>>>;

function checkOf(app: App, share: WrittenShare, more: Variables): Container {
  // An image that starts as root can use a share on which `nobody` leaves no mark, and finds no directory at first.
  const { user = app.podSecurity === "restricted" ? nobody : 0 } = app;
  const claim = savedClaimName(share.storage);
  const variables = { APP: app.name, SHARE: escapeDollars(share.name), CLAIM: claim, ...more };
  return {
    name: checkContainerName(claim),
    image: images.busybox,
    command: ["/bin/sh", "-c", script, "sh"],
    args: share.directories.map((directory) => escapeDollars(directory)),
    env: Object.entries(variables).map(([name, value]) => ({ name, value })),
    resources: memory(16, 64),
    securityContext: {
      ...containerSecurity({ keepsCapabilities: user === 0 }),
      runAsUser: user,
      runAsGroup: user,
      runAsNonRoot: user > 0,
    },
    volumeMounts: [
      { name: sharedClaimName(share.storage), mountPath: checkPaths.share },
      { name: knownVolume, mountPath: checkPaths.known, readOnly: true },
    ],
  };
}

/** The first steps of a pod. They precede each container for which the kubelet would create a directory in the share. */
export function shareSteps(app: App, variables: Variables = {}) {
  const containers = writtenShares(app).map((share) => checkOf(app, share, variables));
  const known = { name: knownVolume, configMap: { name: shareCheckName, optional: true } };
  return { containers, volumes: containers.length > 0 ? [known] : [] };
}

const joined = "joined";

/** The value of a share in the application's list. A deployed value stays, so that the Job does not change. */
async function useOf(app: App, share: WrittenShare): Promise<string> {
  const lists = Object.values(await deployedResources())
    .map((resource) => objectAt(resource, "outputs"))
    .filter((list) => textAt(list, "metadata", "name") === shareCheckName)
    .filter((list) => textAt(list, "data", share.name) !== "");
  const own = lists.find((list) => textAt(list, "metadata", "namespace") === app.name);
  if (own !== undefined) return textAt(own, "data", share.name);
  return lists.length > 0 ? joined : "in use";
}

function markingJob(app: App): k8s.batch.v1.JobArgs {
  const containers = writtenShares(app).map((share) => {
    const joins = useOf(app, share).then((use) => String(use === joined));
    return checkOf(app, share, { ONLY_MARKS: "true", JOINS: joins });
  });
  const claims = writtenShares(app).map(({ storage }) => sharedClaimName(storage));
  const spec = {
    affinity: affinityOf(app),
    ...chosenNodes(app),
    restartPolicy: "Never",
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: { seccompProfile: { type: "RuntimeDefault" } },
    containers,
    volumes: [
      ...claims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
      ...shareSteps(app).volumes,
    ],
  };
  return { metadata: { name: shareCheckName, namespace: app.name }, spec: { template: { spec } } };
}

/**
 * Creates the Job and the ConfigMap of an application with writable shares.
 *
 * @param opts depends on the claims of the shares
 * @returns what its pods wait for
 */
export function shareChecks(
  name: string,
  app: App,
  opts: pulumi.CustomResourceOptions,
): readonly pulumi.Resource[] {
  const shares = writtenShares(app);
  if (shares.length === 0 || isExternal(app)) return [];
  const createJob = (more: pulumi.CustomResourceOptions): pulumi.Resource =>
    new k8s.batch.v1.Job(`${name}-${shareCheckName}`, markingJob(app), {
      ...opts,
      ...more,
      deleteBeforeReplace: true,
    });
  const createList = (more: pulumi.CustomResourceOptions): pulumi.Resource =>
    new k8s.core.v1.ConfigMap(
      `${name}-${shareCheckName}`,
      {
        metadata: {
          name: shareCheckName,
          namespace: app.name,
          labels: { [shareCheckLabel]: "true" },
        },
        data: Object.fromEntries(shares.map((share) => [share.name, useOf(app, share)])),
      },
      { ...opts, ...more },
    );
  // A new cluster has no list, and its shares are not new.
  const [first, second] = isRestore() ? [createList, createJob] : [createJob, createList];
  // The state records no dependency between them: with `--target`, the engine fails on one that has changed its direction.
  const earlier = first({});
  const dependsOn = new Promise<string>((resolve) => earlier.urn.apply(resolve)).then(() => []);
  return [earlier, second({ dependsOn })];
}
