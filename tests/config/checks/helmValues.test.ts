import { charts } from "../../../catalog";
import { memoryOnOneVps } from "../../../config/model/cluster/memory";
import { validate } from "../../../platform/settings/validate";
import { settings, settingsInput } from "../../support/settings";

const problemsOf = (values: Record<string, unknown>): readonly string[] =>
  validate(settingsInput({ helmValues: { "cert-manager": values } })).problems.map(
    ({ path, message }) => `${path.replace("helmValues.cert-manager", "")}: ${message}`,
  );

test.each([
  [{ replicacount: 3 }, '.replicacount: unknown key; did you mean "replicaCount"?'],
  [{ webhook: { resuorces: {} } }, '.webhook.resuorces: unknown key; did you mean "resources"?'],
  [{ resources: { limit: {} } }, '.resources.limit: unknown key; did you mean "limits"?'],
  [{ replicaCount: "two" }, '.replicaCount: expected a whole number, got "two"'],
  [{ webhook: true }, ".webhook: expected a map, got true"],
  [
    { "webhook.replicaCount": 1 },
    ': expected nested maps, without dots in their keys, got "webhook.replicaCount"',
  ],
  [
    { cainjector: { enabled: "false" } },
    '.cainjector.enabled: expected true or false without quotes, got "false"',
  ],
  [
    { resources: { limits: { memory: "1GB" } } },
    '.resources.limits.memory: expected a quantity such as 256Mi, got "1GB"',
  ],
])("rejects %j", (values, problem) => {
  expect(problemsOf(values)).toEqual([problem]);
});

test("accepts null, and values that the catalogue does not describe", () => {
  const resources = { requests: { cpu: 0.5 }, limits: { "nvidia.com/gpu": 1 } };
  expect(problemsOf({ resources, webhook: { resources: null }, extraArgs: ["-v"] })).toEqual([]);
});

test("counts replicas and memory of the stack file for a VPS", () => {
  const [{ replicas, containers }] = charts.certManager.workloads;
  const { requestMiB, limitMiB } = containers[0].size;
  const resources = { requests: { memory: `${requestMiB + 1}Mi` } };
  const values = { replicaCount: replicas.count + 1, resources };
  const before = memoryOnOneVps(settings());
  const after = memoryOnOneVps({ ...settings(), helmValues: { "cert-manager": values } });
  expect(after.requestsMiB - before.requestsMiB).toBe(requestMiB + replicas.count + 1);
  expect(after.limitsMiB - before.limitsMiB).toBe(limitMiB);
});

test("rejects memory that a VPS does not have", () => {
  expect(problemsOf({ resources: { limits: { memory: "8Gi" } } })).toEqual([
    expect.stringContaining("nodes: expected memory limits of at most 12288 MiB"),
  ]);
});
