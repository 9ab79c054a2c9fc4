import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import type { PostgresCluster } from "../../../base/kubernetes/kinds/cloudNativePg";

/* The check of the types fails if one of these lines compiles. */

it("a misspelt field of a pod does not compile", () => {
  const pod: Pod = { status: { containerStatuses: [{ lastState: { terminated: {} } }] } };
  const lastState = pod.status?.containerStatuses?.[0]?.lastState;
  expect(lastState?.terminated).toBeDefined();
  // @ts-expect-error -- a misspelt field
  expect(lastState?.terminatd).toBeUndefined();
});

it("a misspelt field of a custom kind does not compile", () => {
  const cluster: PostgresCluster = { status: { readyInstances: 1 } };
  // @ts-expect-error -- a misspelt field
  expect(cluster.status?.readyInstance).toBeUndefined();
});
