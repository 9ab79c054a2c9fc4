import type { Policies } from "@pulumi/policy";
import { featureFile } from "../../../plans/featureFile";
import type { Plan } from "../../../../config/model/plans/plan";
import { objectsAt, type JsonObject } from "../../../../base/json";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import { tenantLabel } from "../../../../config/names/tenantLabel";
import { validate } from "../../../settings/validate";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { rulesWith } from "../../../../policies/rules";
import { machineNode } from "../../../../tests/support/hardware";
import { settings, settingsInput } from "../../../../tests/support/settings";
import { type Subject, violationsOf } from "../../../../tests/support/violationsOf";
import { features } from "../..";
import { storageRules } from "../mirrored/storage";
import { planAdmission } from "../plan";
import { mirroredRules } from "../mirrored";
import { policyOf } from "../rule";
import { admissionSchema } from "../schema";
import { cases, core, table } from "./cases";
import { sharedGateway, wiki } from "./cases/network";

const mandatory = rulesWith(
  Object.keys(features).flatMap((key) => (featureFile(key, "rules") as Policies | undefined) ?? []),
).filter(({ enforcementLevel }) => enforcementLevel === "mandatory");
const mirrored = mirroredRules(core).map(({ name }) => name);

it("mirrors each mandatory rule of the pack, unless the rule states why it has no admission policy", () => {
  const needingPolicy = mandatory.filter((rule) => !("noAdmissionPolicy" in rule));
  expect(mirrored.toSorted()).toEqual(needingPolicy.map(({ name }) => name).sort());
});

it("has a refused and an accepted case for each mirrored rule", () => {
  const complete = Object.entries(cases).filter(
    ([, { refused, accepted }]) => refused.length > 0 && accepted.length > 0,
  );
  expect(complete.map(([name]) => name).sort()).toEqual(mirrored.toSorted());
});

it("knows the class of existing machines only in a cluster that has one", () => {
  const knowing = (nodes: typeof core.nodes): readonly string[] =>
    storageRules({ ...core, nodes })
      .filter((rule) =>
        JSON.stringify(policyOf(rule, { platform: [], warned: [] })).includes("machine-volumes"),
      )
      .map(({ name }) => name);
  expect([knowing(core.nodes), knowing([machineNode()])]).toEqual([
    [],
    ["storage-stays-on-one-site", "proxmox-claims-have-one-writer"],
  ]);
});

/* `lab/policies.test.ts` gives the same table to a real API server. */
describe("the pack", () => {
  const subjectOf = (object: ApiObject): Subject => ({
    type: `kubernetes:${object.apiVersion.replace(/^v1$/, "core/v1")}:${object.kind}`,
    name: object.metadata.name,
    inputs: object,
  });
  const app = { app: wiki.name, access: "home", hostnames: [wiki.hostname] };
  const base = [subjectOf(sharedGateway), { type: resourceType.app, name: wiki.name, inputs: app }];

  it.each(table)("$title", async ({ object, rules }) => {
    const refusing = [];
    for (const rule of mandatory.filter(({ name }) => mirrored.includes(name))) {
      const { violations } = await violationsOf(rule, [...base, subjectOf(object)]);
      // Admission gets the workloads of a chart later, as objects of their own.
      const ofObject = violations.filter((message) => !/^HelmRelease '\S+' \w+ '/.test(message));
      if (ofObject.length > 0) refusing.push(rule.name);
    }
    expect(refusing).toEqual(rules);
  });
});

describe("the plan", () => {
  const namesOf = ({ prerequisites = [] }: Plan): readonly string[] =>
    prerequisites.map(({ metadata }) => metadata.name);
  const skippedBy = ({ prerequisites = [] }: Plan): unknown =>
    objectsAt(
      prerequisites[0] as JsonObject,
      "spec",
      "matchConstraints",
      "namespaceSelector",
      "matchExpressions",
    )[0]?.["values"];
  const plain = admissionSchema.parse({});

  it("has no policy for a rule that the stack makes advisory or disables", () => {
    const rules = {
      "volumes-are-retained": "advisory",
      "host-access-is-allowlisted": "disabled",
      "credentials-are-not-literals": { enforcementLevel: "disabled" },
      "local-path-is-for-replicated-data": { workloads: ["cache"] },
    } as const;
    const names = namesOf(planAdmission(plain, settings({ policy: { rules } }), []));
    expect(Object.keys(rules).filter((name) => names.includes(`hybrid-${name}`))).toEqual([
      "local-path-is-for-replicated-data",
    ]);
  });

  it("installs Gatekeeper only on request, and leaves out its namespace", () => {
    expect(planAdmission(plain, core, []).releases).toBeUndefined();
    const plan = planAdmission({ ...plain, gatekeeper: true }, core, []);
    expect(skippedBy(plan)).toEqual(expect.arrayContaining([...(plan.namespaces ?? ["none"])]));
  });

  it("leaves out the namespaces of the other enabled features", () => {
    const gitops = { url: "https://git.example.org/me/cluster.git" };
    const { settings: valid } = validate({ ...settingsInput(), admission: {}, gitops }, features);
    const plan = valid?.features?.find(({ key }) => key === "admission")?.plan ?? {};
    expect(skippedBy(plan)).toEqual(
      expect.arrayContaining(["kube-system", "vault", "flux-system"]),
    );
  });

  it("leaves out the pods that Knative tries in a dry run, in each policy and for Gatekeeper", () => {
    const leavesOut = (sections: object): ReadonlySet<boolean> => {
      const input = { ...settingsInput(), admission: { gatekeeper: true }, ...sections };
      const planned = validate(input, features).settings?.features ?? [];
      const { prerequisites = [], releases = [] } =
        planned.find(({ key }) => key === "admission")?.plan ?? {};
      const policies = prerequisites.filter(({ kind }) => kind === "ValidatingAdmissionPolicy");
      const condition = /dryRun[^"]*serviceaccount:knative-serving:controller/;
      return new Set([...policies, ...releases].map((one) => condition.test(JSON.stringify(one))));
    };
    expect(leavesOut({ serverless: {} })).toEqual(new Set([true]));
    expect(leavesOut({})).toEqual(new Set([false]));
  });

  it("does not leave out the namespace of a tenant", () => {
    const plan = {
      namespaces: ["agents", "tenant-a"],
      namespaceLabels: { "tenant-a": { [tenantLabel]: "a" } },
    };
    const skipped = skippedBy(planAdmission(plain, core, [], [{ key: "tenants", own: [], plan }]));
    expect(skipped).toContain("agents");
    expect(skipped).not.toContain("tenant-a");
  });
});

it.each([
  ["owner", true],
  [" app.kubernetes.io/part-of ", true],
  ["owner=me", false],
  ["a'b", false],
  ["", false],
  ["a".repeat(64), false],
])("requiredLabels: [%j] is valid: %s", (label, isValid) => {
  expect(admissionSchema.safeParse({ requiredLabels: [label] }).success).toBe(isValid);
});
