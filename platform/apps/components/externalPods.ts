import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { App } from "../model/app";
import { externalProxy, variablesSecret } from "../model/external";
import type { AppProxy } from "../../../config/model/plans/plan";
import { withoutEmptyValues } from "../../../base/kubernetes/emptyValues";
import { mainContainerOf } from "../model/containers";
import { dollarTokens, variablesOf, visibleVariables, withReferenced } from "../model/variables";
import type { SharedSecret } from "../../plans/components/context";
import { podSpec } from "./pod";
import { proxyContainer, proxyVolumes } from "./proxy";

type KnownSecret = Pick<SharedSecret, "name" | "stringData">;

/** What a container of the program would get for a text. Kubernetes replaces nothing in the values of `envFrom`. */
const expanded = (text: string, earlier: ReadonlyMap<string, string>): string =>
  text.replaceAll(dollarTokens, (token) => {
    if (token === "$$$$") return "$$";
    return token === "$$(" ? "$(" : (earlier.get(token.slice(2, -1)) ?? token);
  });

/** All variables but those from Vault. */
function variableValues(
  app: App,
  secrets: readonly KnownSecret[],
): pulumi.Output<Record<string, string>> {
  const contents = Object.fromEntries(secrets.map(({ name, stringData }) => [name, stringData]));
  return pulumi.secret(contents).apply((known) => {
    const values = new Map<string, string>();
    for (const variable of variablesOf(app, mainContainerOf(app))) {
      const value =
        "value" in variable
          ? expanded(variable.value, values)
          : known[variable.secret.name]?.[variable.secret.key];
      if (value !== undefined) values.set(variable.name, value);
    }
    return Object.fromEntries(values);
  });
}

/** The names of the variables that contain no secret. The policy pack cannot tell them from the others in the Secret. */
export function literalVariables(app: App): readonly string[] {
  const visible = visibleVariables(app);
  return Object.keys(app.env).filter(
    (name) =>
      app.env[name] !== "" &&
      withReferenced([name], visible).every((variable) => "value" in variable),
  );
}

function proxyDeployment(app: App, proxy: AppProxy): k8s.apps.v1.DeploymentArgs {
  const { name, labels } = externalProxy;
  const confined: App = { ...app, podSecurity: "restricted", user: 65_532 };
  const secrets = Object.values(proxy.secrets ?? {}).map((secret) => secret.name);
  const annotations = { "secret.reloader.stakater.com/reload": secrets.join(",") };
  const spec = {
    ...podSpec(confined),
    containers: [proxyContainer(confined, proxy)],
    volumes: proxyVolumes(proxy.files),
  };
  return {
    metadata: { name, namespace: app.name, annotations },
    spec: {
      replicas: 1,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: withoutEmptyValues(spec) },
    },
  };
}

/**
 * Creates what the pods from Git or Helm need: the Secret with their variables, and a feature's proxy.
 *
 * @param secrets those of its namespace whose values the program has
 */
export function serveExternalPods(
  name: string,
  app: App,
  secrets: readonly KnownSecret[],
  opts: pulumi.CustomResourceOptions,
): void {
  const metadata = { name: variablesSecret, namespace: app.name };
  const hasValues = variablesOf(app, mainContainerOf(app)).some(
    (variable) =>
      "value" in variable || secrets.some((known) => known.name === variable.secret.name),
  );
  new k8s.core.v1.Secret(
    `${name}.variables`,
    { metadata, ...(hasValues && { stringData: variableValues(app, secrets) }) },
    opts,
  );
  const proxy = app.extension?.proxy;
  if (proxy !== undefined)
    new k8s.apps.v1.Deployment(`${name}.proxy`, proxyDeployment(app, proxy), opts);
}
