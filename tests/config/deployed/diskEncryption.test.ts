import { nodeDocuments } from "../../../components/talosNode/machineConfig/machineDocuments";
import type { DeployedNode } from "../../../config/deployed/state/nodes";
import { nodeEncryption as encryption } from "../../../config/model/storage/diskEncryption";
import { replacementProblems } from "../../../config/deployed/changes/fixedSettings";
import { mtuChain } from "../../../config/model/network/mtuChain";
import { nodeChanges } from "../../../config/deployed/changes/nodeChanges";
import type { Settings } from "../../../config/sections/settings";
import { homeNode, settings } from "../../support/settings";

/** Two nodes, of which the named ones have the setting. Node `a` has the patches and a local volume. */
const stack = (encrypted: string, ...patches: Record<string, unknown>[]): Settings =>
  settings({
    nodes: ["a", "b"].map((name) =>
      homeNode({
        name,
        localPathGiB: name === "a" ? 20 : 0,
        diskEncryption: encrypted.includes(name),
      }),
    ),
    talosPatches: patches.length === 0 ? {} : { a: patches },
  });

const deployed = (running: Settings): readonly DeployedNode[] =>
  running.nodes.map(
    (node) =>
      ({
        ...node,
        hasGpu: false,
        patches: nodeDocuments(running, node, mtuChain([1_500])),
      }) as unknown as DeployedNode,
  );

const refusals = (before: Settings, after: Settings): string =>
  nodeChanges(after, deployed(before))
    .map(({ path, message }) => `${path}: ${message}`)
    .join("\n");

const state = { apiVersion: "v1alpha1", kind: "VolumeConfig", name: "STATE" };
const media = { ...state, kind: "UserVolumeConfig", name: "media" };
const legacy = { machine: { systemDiskEncryption: { state: encryption } } };
const withPassphrase = {
  ...state,
  encryption: { keys: [{ slot: 1, static: { passphrase: "hunter2" } }] },
};

it.each([
  [
    "nodes[0].diskEncryption: a has plain volumes (STATE, EPHEMERAL, u-local-path)",
    stack(""),
    stack("a"),
  ],
  [
    "nodes[0].diskEncryption: a has encrypted volumes (STATE, EPHEMERAL, u-local-path)",
    stack("a"),
    stack(""),
  ],
  ["talosPatches: a has plain volumes (STATE)", stack(""), stack("", { ...state, encryption })],
  ["(STATE), got encryption", stack(""), stack("", legacy)],
  ["(u-media), got encryption", stack("", media), stack("", { ...media, encryption })],
  ["(STATE), got no encryption", stack("a"), stack("a", { ...state, $patch: "delete" })],
  [
    "talosPatches: a has encrypted",
    stack("a"),
    stack("a", { ...state, encryption: { $patch: "delete" } }),
  ],
  ["got only other keys", stack("", legacy), stack("", withPassphrase)],
])("refuses with the steps: %s", (message, before, after) => {
  const text = refusals(before, after);
  expect(text).toContain(message);
  expect(text).toContain("hybrid replace-node a ");
  expect(text).not.toContain("hunter2");
});

it.each([
  ["encrypted nodes", stack("ab"), stack("ab")],
  ["a cluster with both kinds of nodes", stack("b"), stack("b")],
  ["a new encrypted volume", stack(""), stack("", { ...media, encryption })],
  ["a further key", stack("a"), stack("a", withPassphrase)],
  ["the same key in another form", stack("", legacy), stack("", { ...state, encryption })],
])("accepts %s", (_, before, after) => {
  expect(refusals(before, after)).toBe("");
});

it("lets one node be replaced while the other still waits for its encryption", () => {
  const running = { fixedSettings: {}, urns: [], nodes: deployed(stack("")) };
  expect(replacementProblems(stack("ab"), running, "a")).toEqual([]);
  expect(refusals(stack("a"), stack("ab"))).toMatch(/^nodes\[1\]/);
});
