import { checkBeforePreview } from "../../../cli/commands/preview/checks";
import { MissingProgramError } from "../../../base/processes";
import { generateSecrets } from "../../../simulation/talos/talosctl";
import { stackText } from "../../config/problems/fixes/faultyFiles";
import { fakeContext, fakeMachine } from "../../support/runHybrid";

jest.mock("../../../simulation/talos/talosctl", () => {
  const actual = jest.requireActual<{ generateSecrets: typeof generateSecrets }>(
    "../../../simulation/talos/talosctl",
  );
  return { ...actual, generateSecrets: jest.fn(actual.generateSecrets) };
});

const labelled = (value: string): object => ({
  talosPatches: { worker: [{ machine: { nodeLabels: { t: value } } }] },
});

/** What the checks print. */
async function notesOf(overrides: object, isLive = true): Promise<string> {
  const machine = fakeMachine();
  await checkBeforePreview(stackText(overrides), fakeContext({ stack: "mine" }, machine), {
    isLive,
  });
  return machine.printed.stderr;
}

it("rejects a patch that Talos rejects, and names its key and its nodes", async () => {
  await expect(notesOf(labelled("12:30"))).rejects.toThrow(
    /hybrid:talosPatches\.worker: .* for talos-pve-worker-0, talos-pve-gpu-0, got: .*"12:30" is invalid\n {4}fix: in Pulumi\.mine\.yaml/,
  );
});

it("accepts a valid patch, and lists the example values in an offline preview", async () => {
  expect(await notesOf(labelled("12-30"), false)).toBe(
    "note: before a deployment, replace the example values in hybrid:network.adminCidrs[0], hybrid:certificates.email\n",
  );
});

it("does not reject a patch for the stand-in of an encrypted value", async () => {
  const talosPatches = { all: [{ machine: { acceptedCAs: [{ crt: "dummy" }] } }] };
  expect(await notesOf({ talosPatches })).toContain(
    "not validated, hybrid:talosPatches has encrypted values",
  );
});

it("reports that nothing was validated without talosctl", async () => {
  jest.mocked(generateSecrets).mockRejectedValueOnce(new MissingProgramError("talosctl"));
  expect(await notesOf(labelled("12:30"))).toBe(
    "note: machine configs: not validated, talosctl is missing. Fix: hybrid tools\n",
  );
});
