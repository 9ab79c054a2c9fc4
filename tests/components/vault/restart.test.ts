import { nextRestart, type VaultPod } from "../../../components/vault/restart";
import { unsealsItself } from "../../../components/vault/rollout";
import type { Settings } from "../../../config/sections/settings";

const pod = (state: string, index: number): VaultPod => ({
  name: `vault-${index}`,
  isOutdated: state.includes("old"),
  isActive: state.includes("active"),
  isReady: !/down|behind/.test(state),
  isUnsealed: !state.includes("down"),
});

it.each([
  [["old active", "old", "old"], "vault-1"],
  [["old active", "new down", "old"], undefined],
  [["old active", "new", "old"], "vault-2"],
  [["old active", "new", "new"], "vault-0"],
  [["old active", "old", "old down"], "vault-2"],
  [["old active", "old", "old behind"], "vault-2"],
  [["old active", "old", "new behind"], undefined],
  [["old behind", "old behind", "new down"], undefined],
  [["old behind", "old down", "new behind"], "vault-1"],
  [["new", "new active", "new"], undefined],
])("of the pods %j, the next to restart is %s", (states, expected) => {
  expect(nextRestart(states.map(pod))?.name).toBe(expected);
});

it.each([
  [{ unseal: { by: "transit" } }, true],
  [{ unseal: { by: "shamir" } }, false],
  [{ unseal: { by: "transit" }, formerUnseal: { by: "shamir" } }, false],
])("with %j, the program restarts pods: %s", (vault, expected) => {
  expect(unsealsItself(vault as Settings["vault"])).toBe(expected);
});
