import { runEngine } from "../../cli/stack/state/runEngine";
import { signatureKey } from "../../base/pulumi/engineValues";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { stateText } from "../support/fakePulumi";
import { fakeMachine } from "../support/runHybrid";
import { upContext } from "../support/upContext";

function stackWith(hasPassphrase: boolean) {
  const pulumi = (args: readonly string[]) => {
    const decrypts = args.includes("--show-secrets");
    if (decrypts && !hasPassphrase) return { code: 255, stderr: "incorrect passphrase" };
    const secret = decrypts ? { plaintext: '"the key"' } : { ciphertext: "v1:abc" };
    const outputs = { kubeconfig: { [signatureKey]: "secret", ...secret }, name: "main" };
    return { stdout: stateText([{ urn: "stack", type: resourceType.stack, outputs }]) };
  };
  const machine = fakeMachine({ programs: { pulumi } });
  const context = upContext({}, machine);
  return { context, state: context.state, calls: machine.calls };
}

it("serves the overview, the outputs and the settings from one decrypted export", async () => {
  const { state, calls } = stackWith(true);
  await state.decrypted();
  expect(await state.outputs()).toEqual({ kubeconfig: "the key", name: "main" });
  const overview = await state.overview();
  expect(JSON.stringify(overview)).not.toMatch(/the key|"version"/);
  expect(state.resourcesNow()).toBe(overview.deployment.resources);
  expect(calls).toHaveLength(1);
});

it("gives the same overview with a wrong passphrase", async () => {
  const { state } = stackWith(false);
  await expect(state.decrypted()).rejects.toThrow("incorrect passphrase");
  const other = stackWith(true).state;
  await other.decrypted();
  expect(await state.overview()).toEqual(await other.overview());
});

it.each([
  ["preview", 1],
  ["up", 2],
  ["refresh", 2],
])("with 'pulumi %s' between two looks, exports the state %i times", async (command, count) => {
  const { context, state, calls } = stackWith(true);
  await state.overview();
  await runEngine(context, [command]);
  await state.overview();
  expect(calls.filter((call) => call.includes("export"))).toHaveLength(count);
});
