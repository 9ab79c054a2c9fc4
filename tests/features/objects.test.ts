import { atHome } from "../../components/shared/workloads/placement";
import type { Plan } from "../../config/model/plans/plan";
import { ciliumPolicy } from "../../base/kubernetes/ciliumPolicy";
import {
  boundPolicy,
  deploymentObject,
  kubernetesObject,
  type PlannedObject,
} from "../../base/kubernetes/object";
import { podsOfPlan } from "../../config/model/cluster/pods";
import { memoryOnOneVps } from "../../config/model/cluster/memory";
import { parseStackFile } from "../../platform/stackFile/stackText";
import { validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { completeNames, completeText } from "../support/examples";
import { exampleSections } from "../support/featureExamples";
import { settingsWith } from "../support/plannedFeatures";

jest.mock("../../base/kubernetes/object", () => {
  const builders = jest.requireActual<Record<string, () => unknown>>(
    "../../base/kubernetes/object",
  );
  return Object.fromEntries(Object.entries(builders).map(([name, one]) => [name, jest.fn(one)]));
});

const head = { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "page" } } as const;
const containers = [{ name: "page", resources: { requests: { memory: "7000Mi" } } }];
const objects = [kubernetesObject({ ...head, spec: { template: { spec: { containers } } } })];
const pods = [
  { name: "other", placement: "vps", size: { requestMiB: 7_000, limitMiB: 7_000 } },
] as const;
const requested = (plan: Plan): number =>
  memoryOnOneVps({ features: [{ key: "page", title: "Page", own: {}, plan }] }).requestsMiB;

const misspelt = { containers, contianers: [] };
// @ts-expect-error -- a misspelt field in a variable
kubernetesObject({ ...head, spec: { template: { spec: misspelt } } });
// @ts-expect-error -- a misspelt field in a list
kubernetesObject({ ...head, spec: { template: { spec: { containers: [{ imgae: "a" }] } } } });
// @ts-expect-error -- a wrong type
kubernetesObject({ ...head, spec: { replicas: "1" } });
// @ts-expect-error -- a field of the other direction
ciliumPolicy({ spec: { ingress: [{ toEntities: ["host"] }] } });

it.each<[string, Plan, number]>([
  ["a workload among the objects", { objects }, 7_000],
  [
    "no workload on a VPS that has affinity to home",
    { objects: [{ ...head, spec: { template: { spec: { containers, affinity: atHome } } } }] },
    0,
  ],
  ["a workload once if `pods` states it", { objects, pods }, 7_000],
  ["an operator's pods beside the workloads", { objects, operatorPods: pods }, 14_000],
])("counts %s", (_, plan, memoryMiB) => {
  expect(requested(plan) - requested({})).toBe(memoryMiB);
});

it.each(completeNames)(
  "finds each workload's request in the stated pods of the example %s",
  (name) => {
    const { settings } = validate(parseStackFile(completeText(name), features).sections, features);
    const requestsOf = (plan: Plan): number[] =>
      podsOfPlan(plan).map(({ size }) => size.requestMiB);
    expect(settings?.features).toBeDefined();
    for (const { plan } of settings?.features ?? []) {
      expect(requestsOf(plan)).toEqual(
        expect.arrayContaining(requestsOf({ objects: plan.objects ?? [] })),
      );
    }
  },
);

const builtIn = /^(\w+\/|(?!gateway)[\w.]+\.k8s\.io\/)?v\d/;
const idOf = ({ kind, metadata }: PlannedObject): string => `${kind} ${metadata.name}`;

it.each(Object.entries(features))(
  "%s builds each object of a built-in kind with a function that checks its fields",
  (key, feature) => {
    const { features: planned = [] } = settingsWith(features, exampleSections(features, feature));
    const typed = [kubernetesObject, deploymentObject, boundPolicy]
      .map((builder) => builder as jest.Mock)
      .flatMap(({ mock }) => mock.results.flatMap(({ value }) => value as PlannedObject))
      .map(idOf);
    const untyped = planned
      .filter((one) => one.key === key)
      .flatMap(({ plan: { prerequisites = [], objects = [] } }) => [...prerequisites, ...objects])
      .filter(({ apiVersion }) => builtIn.test(apiVersion))
      .map(idOf)
      .filter((id) => !typed.includes(id));
    expect(untyped).toEqual([]);
  },
);
