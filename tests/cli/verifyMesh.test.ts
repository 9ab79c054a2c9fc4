import { type Look, meshVerdict, type Peer } from "../../cli/health/verify/meshVerdict";
import type { TalosNode } from "../../cli/health/verify/talosNodes";

/* `make drill NAME=two-sites` causes these faults on real Talos. */

const vps: TalosNode = { name: "vps", site: "vps", role: "controlplane", address: "192.0.2.1" };
const home: TalosNode = { name: "home", site: "home", role: "controlplane", address: "10.0.0.2" };
const worker: TalosNode = { name: "worker", site: "home", role: "worker", address: "10.0.0.3" };
const nodes = [vps, home, worker];

const entry = ({ name, address }: TalosNode, changes: Partial<Peer> = {}): Peer => ({
  key: `key-of-${name}`,
  label: name,
  state: "up",
  allowedIPs: [`${address}/32`, "fd00::1/128"],
  ...changes,
});

interface State {
  /** Failed requests, as `<first hop>><node>`. */
  readonly fails?: RegExp;
  readonly error?: string;
  /** The entries of the worker. */
  readonly entries?: readonly Peer[];
  readonly bypass?: boolean;
}

function verdict({ fails, error = "timeout", entries = [entry(worker)], bypass = false }: State) {
  const looks = nodes.flatMap((through) =>
    (through === worker ? [worker] : nodes).map((node): Look => {
      if (fails?.test(`${through.name}>${node.name}`)) return { node, through, error };
      const peers = [entry(vps), entry(home), ...entries];
      return { node, through, peers: peers.filter(({ label }) => label !== node.name) };
    }),
  );
  return meshVerdict(looks, bypass).map(({ outcome, seen, fix }) =>
    [outcome, seen, fix].join(": "),
  );
}

const displaced = entry(worker, { allowedIPs: ["fd00::2/128"] });
const replaced = (state: string) => [displaced, entry(worker, { key: "old-key", state })];
const cutOff = /(vps|home)>worker/;

it.each<[string, State, RegExp]>([
  ["answers", {}, /^ok: exchanges packets with every other node/],
  ["answers a workstation outside the LAN", { fails: /^(home|worker)/ }, /^ok: .* with vps:/],
  [
    "has its address, beside former entries",
    { entries: [{ ...displaced, state: "down" }, entry(worker), { ...displaced, label: "gone" }] },
    /^ok/,
  ],
  [
    "is behind a cut link, while every peer is up",
    { fails: /vps>(home|worker)|home>vps/ },
    /^problem: is not reachable from vps: Likely cause: the link between the sites/,
  ],
  ["is cut off in the LAN", { fails: /home>worker/ }, /^problem.*from home:.*firewall of Proxmox/],
  ["is off", { fails: />worker/ }, /^problem.*from vps, home:.*worker is off.*start the node/],
  [
    "lost its address to an old key",
    { fails: cutOff, entries: replaced("up") },
    /^problem.*old-key/,
  ],
  ["bypasses an old key", { entries: replaced("down"), bypass: true }, /not encrypted.*old-key/],
  [
    "has no certificate",
    { fails: />worker/, error: "connect ECONNREFUSED" },
    /^problem.*no certificate.*'hello failed'.*discovery service/,
  ],
  ["has no handshake yet", { entries: [entry(worker, { state: "unknown" })] }, /^problem.*dropped/],
  ["is not listed", { entries: [] }, /^problem.*not encrypted.*discovery service/],
  ["answers without any control plane", { fails: /^(vps|home)/ }, /^unknown/],
  [
    "rejects the credentials",
    { fails: /./, error: "bad certificate" },
    /^unknown.*hybrid credentials/,
  ],
])("judges a worker that %s", (_, state, expected) => {
  expect(verdict(state)[2]).toMatch(expected);
});

it("names a control plane that is off, and no other node", () => {
  expect(verdict({ fails: /home/ }).map((line) => line.split(":")[0])).toEqual([
    "ok",
    "problem",
    "ok",
  ]);
});
