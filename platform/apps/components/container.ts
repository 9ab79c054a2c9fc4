import type * as k8s from "@pulumi/kubernetes";
import { containerSecurity as securityOf } from "../../../base/kubernetes/containerSecurity";
import type { AppContainer } from "../model/containers";
import type { App } from "../model/apps";
import { type Variable, variablesOf } from "../model/variables";
import { escapeDollars } from "./expansion";
import { volumeMounts } from "./mounts";

type Container = k8s.types.input.core.v1.Container;
type SecurityContext = k8s.types.input.core.v1.SecurityContext;

export const environment = (variables: readonly Variable[]): k8s.types.input.core.v1.EnvVar[] =>
  variables.map(({ name, ...content }) =>
    "value" in content
      ? { name, value: escapeDollars(content.value) }
      : { name, valueFrom: { secretKeyRef: content.secret } },
  );

export const commandLine = ({
  command,
  args,
}: Pick<App, "command" | "args">): Partial<Container> => ({
  ...(command && { command: command.map((text) => escapeDollars(text)) }),
  ...(args && { args: args.map((text) => escapeDollars(text)) }),
});

export const memory = (requestMiB: number, limitMiB: number) => ({
  requests: { memory: `${requestMiB}Mi` },
  limits: { memory: `${limitMiB}Mi` },
});

/** Images that start as root need the capabilities that the baseline standard allows. */
export function containerSecurity(
  { podSecurity }: Pick<App, "podSecurity">,
  { user, capabilities = [] }: Pick<AppContainer, "user" | "capabilities"> = {},
): SecurityContext {
  const keepsCapabilities = podSecurity !== "restricted" || user === 0;
  return {
    ...securityOf({ writableRoot: true, keepsCapabilities, capabilities }),
    ...(user !== undefined && { runAsUser: user, runAsGroup: user, runAsNonRoot: user > 0 }),
  };
}

/** What all containers of the application have. */
export function baseContainer(app: App, container: AppContainer): Container {
  const { name, image, memoryMiB, memoryLimitMiB } = container;
  return {
    name,
    image,
    ...commandLine(container),
    env: environment(variablesOf(app, container)),
    resources: memory(memoryMiB, memoryLimitMiB),
    securityContext: containerSecurity(app, container),
    volumeMounts: volumeMounts(app, container),
  };
}

type Probed = Pick<AppContainer, "port" | "health" | "healthCommand"> & {
  /** The Host header. */
  readonly host?: string | undefined;
};

function checkOf({ port, health, healthCommand, host }: Probed) {
  if (healthCommand !== undefined) return { exec: { command: healthCommand.map(escapeDollars) } };
  if (port === undefined) return undefined;
  if (health === undefined) return { tcpSocket: { port } };
  const headers = host !== undefined && { httpHeaders: [{ name: "Host", value: host }] };
  return { httpGet: { path: health, port, ...headers } };
}

/** No liveness probe: a path that also checks a database would restart pods that work. */
export function probes(
  probed: Probed,
  startSeconds: number,
  periodSeconds = 5,
): Pick<Container, "startupProbe" | "readinessProbe"> {
  const check = checkOf(probed);
  if (check === undefined) return {};
  const timeoutSeconds = 5;
  return {
    startupProbe: {
      ...check,
      periodSeconds,
      // The default of one second is enough for a connection, but not for every health path.
      ...(!("tcpSocket" in check) && { timeoutSeconds }),
      failureThreshold: Math.ceil(startSeconds / periodSeconds),
    },
    readinessProbe: { ...check, periodSeconds: 10, timeoutSeconds },
  };
}
