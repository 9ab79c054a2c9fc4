import * as pulumi from "@pulumi/pulumi";
import { createProgram } from "../../program";
import { isList, isObject, type Json } from "../../base/json";
import { withoutEmptyValues } from "../../base/kubernetes/emptyValues";
import { features } from "../../platform/features";
import { exampleText } from "../support/examples";
import { renderStack } from "../support/renderStack";
import { stacks } from "../tools/scripts/stacks";

/* The API server drops most empty values. After `pulumi refresh`, each of them would be a change. */

/** Built-in kinds, and Knative's Service, whose webhook does the same. Other custom resources keep every value. */
const dropsValues =
  /^kubernetes:(\w+|(?!gateway)[\w.]+\.k8s\.io|serving\.knative\.dev)\/v\w+:(?!CustomResourceDefinition)/;

/** Ends of the paths whose empty value stays: pointers and structs of the Go types, and entries of maps and lists. */
const kept = [
  /\.(allowPrivilegeEscalation|automountServiceAccountToken|enableServiceLinks|runAsNonRoot|suspend): false$/,
  /\.(backoffLimit|fsGroup|maxUnavailable|replicas|runAsGroup|runAsUser): 0$/,
  /\.(capabilities|emptyDir|metadata|namespaceSelector|podSelector|selector): {}$/,
  /\.(annotations|data|labels|nodeSelector|stringData)\..+: ""$/,
  /\[]: ""$/,
];

function emptyValuesIn(value: Json, path: string): readonly string[] {
  const text = JSON.stringify(value);
  if (["{}", "[]", '""', "false", "0", "null"].includes(text)) return [`${path}: ${text}`];
  if (isList(value)) return value.flatMap((item) => emptyValuesIn(item, `${path}[]`));
  const entries = isObject(value) ? Object.entries(value) : [];
  return entries.flatMap(([key, item]) => emptyValuesIn(item, `${path}.${key}`));
}

const withoutVariables = `${exampleText("one-vps")}  hybrid:apps: [{ name: shop, site: vps, workloads: external }]\n`;

it.each(Object.entries({ ...stacks, withoutVariables }))(
  "the stack '%s' has no empty value that the API server drops",
  async (_name, text) => {
    jest.spyOn(console, "warn").mockImplementation(() => undefined);
    const rendered = await renderStack(text, () => createProgram(features), {
      outputs: ({ type }) => (type.startsWith("random:") ? { bcryptHash: "hash" } : {}),
    });
    const objects = rendered.filter(({ type }) => dropsValues.test(type));
    const dropped = objects
      .flatMap(({ name, inputs }) => emptyValuesIn(inputs, `${name} `))
      .filter((one) => !kept.some((pattern) => pattern.test(one)));
    expect(objects.length).toBeGreaterThan(0);
    expect(dropped).toEqual([]);
  },
);

it("keeps Outputs, and empty values that have a meaning", () => {
  const pod = { nodeSelector: { value: "" }, volumes: [{ name: "tmp", emptyDir: {} }] };
  expect(withoutEmptyValues({ ...pod, env: [] })).toEqual(pod);
  const annotations = pulumi.output({});
  expect(withoutEmptyValues({ annotations }).annotations).toBe(annotations);
});
