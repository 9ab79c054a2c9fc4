import type * as k8s from "@pulumi/kubernetes";
import { withoutEmptyValues } from "../../../base/kubernetes/emptyValues";
import { type App, frontPort } from "../model/apps";
import { podSpec } from "./pod";

type Container = k8s.types.input.core.v1.Container;
type PodSpec = k8s.types.input.core.v1.PodSpec;
type Variable = k8s.types.input.core.v1.EnvVar;

/** Knative sets `PORT` in the container that gets the requests, after all other variables. */
const withoutPort = (variables: readonly Variable[], port: number): Variable[] =>
  variables
    .filter(({ name }) => name !== "PORT")
    .map((variable) =>
      typeof variable.value === "string"
        ? { ...variable, value: variable.value.replaceAll(/(?<!\$)\$\(PORT\)/g, String(port)) }
        : variable,
    );

/** Knative drains the pod itself, and waits for its start until the deadline of the revision. */
function knativeContainer(app: App, container: Container): Container {
  const { lifecycle: _lifecycle, startupProbe: _startup, ports, ...rest } = container;
  const port = frontPort(app);
  const servesRequests =
    port !== undefined && container.name === (app.extension?.proxy?.name ?? app.name);
  return {
    ...rest,
    ...(servesRequests && ports && { ports, env: withoutPort(container.env as Variable[], port) }),
    securityContext: {
      // Without this field, Knative drops all capabilities.
      capabilities: {},
      // The user of the pod would apply to Knative's own container, which refuses root.
      ...(app.user !== undefined && { runAsUser: app.user, runAsGroup: app.user }),
      ...(container.securityContext as object),
    },
  };
}

/** The pod of an application, in the fields that Knative accepts. */
export function knativePodSpec(app: App): PodSpec {
  const { terminationGracePeriodSeconds: _grace, volumes, ...pod } = podSpec(app);
  const adapted = (containers: PodSpec["initContainers"] = []): Container[] =>
    (containers as Container[]).map((container) => knativeContainer(app, container));
  const [initContainers, containers] = [adapted(pod.initContainers), adapted(pod.containers)];
  const mounted = [...initContainers, ...containers].flatMap(({ volumeMounts = [] }) =>
    (volumeMounts as k8s.types.input.core.v1.VolumeMount[]).map(({ name }) => name),
  );
  return withoutEmptyValues({
    ...pod,
    securityContext: {
      runAsNonRoot: app.podSecurity === "restricted",
      seccompProfile: { type: "RuntimeDefault" },
      ...(app.user !== undefined && app.user > 0 && { fsGroup: app.user }),
    },
    ...(initContainers.length > 0 && { initContainers }),
    containers,
    volumes: (volumes as k8s.types.input.core.v1.Volume[]).filter(({ name }) =>
      mounted.includes(name),
    ),
  });
}
