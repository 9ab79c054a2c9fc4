import type * as k8s from "@pulumi/kubernetes";
import type { AppContainer } from "../model/containers";
import { type AppPath, isFileKey, mountsOf } from "../model/paths";
import type { App } from "../model/apps";
import { fileKey, filesName, volumeName } from "../model/names";
import { hasSecretFiles, secretFilesSource } from "./secretFiles";
import { sharedMounts, sharedVolumes } from "./sharedVolume";

type Volume = k8s.types.input.core.v1.Volume;
type VolumeMount = k8s.types.input.core.v1.VolumeMount;

/** The name of a volume that is no claim. No claim has two hyphens in a row. */
export const podVolume = (noun: string, index?: number): string =>
  `pod--${noun}${index === undefined ? "" : `-${index}`}`;

/** The filled templates. They are in memory, so no secret reaches a disk. */
export const filledVolume = podVolume("filled");

const secretsVolume = podVolume("secrets");

/** Where a path of the application is; undefined for a shared directory without an export. */
function placeOf(
  app: App,
  { key, path }: AppPath,
): { readonly name: string; readonly subPath?: string; readonly readOnly?: boolean } | undefined {
  switch (key) {
    case "shared":
      return sharedMounts(app).find(({ mountPath }) => mountPath === path);
    case "volumes":
      return { name: volumeName(path) };
    case "files":
      return { name: filesName, subPath: fileKey(path) };
    case "templates":
      return { name: filledVolume, subPath: fileKey(path) };
    case "secretFiles":
      return { name: secretsVolume, subPath: fileKey(path) };
    case "scratch":
      return { name: podVolume("scratch", app.scratch?.indexOf(path)) };
  }
}

export function volumeMounts(
  app: App,
  container: Partial<Pick<AppContainer, "mounts" | "role">> = {},
): VolumeMount[] {
  const chosen = mountsOf(app, container).flatMap(({ target, written, source }) => {
    const place = source && placeOf(app, source);
    if (source === undefined || place === undefined) return [];
    const below = written.slice(source.path.length + 1);
    const subPath = [place.subPath, below].filter(Boolean).join("/");
    return {
      name: place.name,
      mountPath: target,
      ...(subPath !== "" && { subPath }),
      ...((isFileKey(source.key) || place.readOnly === true) && { readOnly: true }),
    };
  });
  const devices = container.role === "main" ? (app.devices ?? []) : [];
  return [
    ...chosen,
    ...(app.shmMiB === undefined ? [] : [{ name: podVolume("shm"), mountPath: "/dev/shm" }]),
    ...devices.map((mountPath, index) => ({ name: podVolume("device", index), mountPath })),
  ];
}

/** The volumes of the application's own keys. */
export function appVolumes(app: App): Volume[] {
  const { volumes, files, scratch = [], shmMiB, devices = [] } = app;
  return [
    ...sharedVolumes(app),
    ...Object.keys(volumes).map((path) => ({
      name: volumeName(path),
      persistentVolumeClaim: { claimName: volumeName(path) },
    })),
    ...(Object.keys(files).length > 0 ? [{ name: filesName, configMap: { name: filesName } }] : []),
    ...(hasSecretFiles(app) ? [{ name: secretsVolume, csi: secretFilesSource }] : []),
    ...scratch.map((_, index) => ({ name: podVolume("scratch", index), emptyDir: {} })),
    ...(shmMiB === undefined
      ? []
      : [{ name: podVolume("shm"), emptyDir: { medium: "Memory", sizeLimit: `${shmMiB}Mi` } }]),
    // Without a type, the runtime would create a directory in place of a device that is unplugged.
    ...devices.map((path, index) => ({
      name: podVolume("device", index),
      hostPath: { path, type: "CharDevice" },
    })),
  ];
}
