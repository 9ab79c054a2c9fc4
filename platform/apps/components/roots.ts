import type * as k8s from "@pulumi/kubernetes";
import { rootFiles, rootsDirectory } from "../../readyMade/roots";
import { images } from "../../../catalog/images";
import { containersOf } from "../model/containers";
import { rootsName, templatesName } from "../model/names";
import type { App } from "../model/apps";
import { containerSecurity, environment, memory } from "./container";
import { podVolume, volumeMounts } from "./mounts";

type Container = k8s.types.input.core.v1.Container;
type PodSpec = k8s.types.input.core.v1.PodSpec;

const publicRoots = "/etc/ssl/certs/ca-certificates.crt";
const mount = { name: podVolume("roots"), mountPath: rootsDirectory };

const script = `printf %s "$ROOTS" >${rootFiles.private}
cat ${rootFiles.private} ${publicRoots} >${rootFiles.all}`;

/** Most programs take one file in place of the public roots, so it must have those too. */
const rootsStep = (app: App, pem: string): Container => ({
  name: rootsName,
  // It has a shell and the public roots. The image of an application can lack both.
  image: images.caddy,
  command: ["/bin/sh", "-ec", script],
  env: [{ name: "ROOTS", value: pem }],
  resources: memory(16, 64),
  securityContext: containerSecurity({ podSecurity: "restricted" }, { user: 65_534 }),
  // The owner can have replaced the public roots.
  volumeMounts: [mount, ...volumeMounts(app).filter(({ mountPath }) => mountPath === publicRoots)],
});

/** The pod with the private roots in the application's containers. A variable of the owner stays. */
export function withRoots(app: App, pod: PodSpec): PodSpec {
  const { roots } = app;
  if (roots === undefined) return pod;
  const clients = containersOf(app).filter(({ key }) => key !== "vpn" && key !== "cache");
  const trusting = (container: Container): Container => {
    if (!clients.some(({ name }) => name === container.name)) return container;
    const own = (container.env ?? []) as k8s.types.input.core.v1.EnvVar[];
    const added = Object.entries(roots.variables)
      .map(([name, value]) => ({ name, value }))
      .filter(({ name }) => !own.some((variable) => variable.name === name));
    return {
      ...container,
      env: [...environment(added), ...own],
      volumeMounts: [
        ...((container.volumeMounts ?? []) as (typeof mount)[]),
        { ...mount, readOnly: true },
      ],
    };
  };
  const steps = ((pod.initContainers ?? []) as Container[]).map(trusting);
  // The kubelet would mount a directory in place of a template that is not filled yet.
  const position = steps.findIndex(({ name }) => name === templatesName) + 1;
  return {
    ...pod,
    initContainers: steps.toSpliced(position, 0, rootsStep(app, roots.pem)),
    containers: (pod.containers as Container[]).map(trusting),
    volumes: [
      ...((pod.volumes ?? []) as k8s.types.input.core.v1.Volume[]),
      { name: mount.name, emptyDir: { sizeLimit: "16Mi" } },
    ],
  };
}
