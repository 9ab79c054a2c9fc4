import { objectsAt } from "../../../../../base/json";
import { servingApi } from "../../../../apps/model/scaleToZero";
import type { ApiObject } from "../../../../../lab/kubernetes/apiObject";
import { knativeOperator } from "../../chart";
import { operatorApi } from "../../installation";
import models from "../../lab";

const metadata = { name: "blog", namespace: "blog", uid: "1", generation: 1 };
const existing: readonly ApiObject[] = [
  {
    apiVersion: operatorApi,
    kind: "KnativeServing",
    metadata,
    status: { observedGeneration: 1, conditions: [{ type: "Ready", status: "True" }] },
  },
  { apiVersion: servingApi, kind: "Service", metadata },
];

it("a Service controls its Deployment, which admission therefore does not check again", async () => {
  const applied: ApiObject[] = [];
  const client = {
    list: (_: string, kind: string) => existing.filter((one) => one.kind === kind),
    apply: (object: ApiObject) => applied.push(object),
    patch: jest.fn(),
  };
  await models[knativeOperator.name]?.controllers?.[0]?.reconcile(client as never);
  const deployments = applied.filter(({ kind }) => kind === "Deployment");
  expect(deployments.map((one) => objectsAt(one, "metadata", "ownerReferences"))).toMatchObject([
    [{ kind: "Service", controller: true }],
  ]);
});
