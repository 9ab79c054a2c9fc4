import type * as pulumi from "@pulumi/pulumi";
import { ClusterProvider } from "../../../components/shared/kubernetes/clusterProvider";
import { ApiError, type Connection } from "../../../components/shared/kubernetes/connection";
import { restartOutdatedPods } from "../../../components/vault/restart";
import { recordVault } from "./recordedVault";

jest.mock("../../../components/vault/restart");

it.each([
  ["restarts the pods after the undo of a failed change", "same", 1],
  ["leaves a new rollout to the ConfigMap", "other", 0],
  ["leaves the first rollout to the ConfigMap", "none", 0],
])("an update of Vault's release %s", async (_, deployed, restarts) => {
  jest.mocked(restartOutdatedPods).mockClear();
  const ask = (): Promise<unknown> =>
    deployed === "none"
      ? Promise.reject(new ApiError(404, "NotFound", "not found"))
      : Promise.resolve(deployed === "same" ? named("vault-rollout")?.inputs : {});
  const connect: ClusterProvider["connect"] = (work) => work({ ask } as unknown as Connection);
  jest.spyOn(ClusterProvider, "of").mockReturnValue({ connect } as unknown as ClusterProvider);
  const resources = await recordVault();
  const named = (name: string) => resources.findLast((one) => one.name === name);
  for (const hook of named("vault-members")?.opts.hooks?.afterUpdate ?? [])
    await (hook as pulumi.ResourceHook).callback({} as pulumi.ResourceHookArgs);
  expect(restartOutdatedPods).toHaveBeenCalledTimes(restarts);
});
