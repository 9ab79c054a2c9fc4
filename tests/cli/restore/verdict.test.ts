import { refuseOutdated, type RestoreJournal } from "../../../cli/backups/loss/journal";
import { fingerprintOf, lostResourcesOf } from "../../../cli/commands/restore/lostResources";
import { stateFault } from "../../../cli/commands/restore/state";
import type { Views } from "../../../cli/commands/restore/vendors";
import {
  type Evidence,
  isMachine,
  lostNodesOf,
  type Verdict,
  verdictOf,
} from "../../../cli/commands/restore/verdict";
import { referenceOf, resourceNameOf, type Resource } from "../../../cli/stack/state/resources";
import { type ExportedState, parseState } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { recordedState, viewsWithout } from "./recorded";

const { resources } = recordedState.deployment;
const all = viewsWithout();
const vms = ["talos-pve-cp-0", "talos-pve-worker-0", "talos-pve-gpu-0"];
const otherHost = { ...all, home: { ...all.home, isSameAccount: false, guests: [] } };

const judge = (views: Views, more: Partial<Evidence> = {}): Verdict =>
  verdictOf({ resources, views, named: [], responding: [], ...more });
const forgotten = (views: Views, more?: Partial<Evidence>): readonly Resource[] =>
  lostResourcesOf(resources, judge(views, more), views);

describe("what is lost", () => {
  it.each<[string, Views, string]>([
    ["a silent vendor", { ...all, home: undefined, silence: { home: "timeout" } }, "home"],
    ["another Proxmox host", otherHost, "home"],
    [
      "the token of another project",
      { ...all, vps: { isSameAccount: false, objects: {}, volumes: [] } },
      "vps",
    ],
  ])("takes %s for no loss", (_, views, site) => {
    expect(lostNodesOf(judge(views))).toEqual([]);
    expect(judge(views).doubts).toEqual([expect.stringContaining(`--lost ${site}`)]);
  });

  it("believes a new token whose project has a part of the cluster", () => {
    const views = viewsWithout(/vps-cp-1/);
    expect(lostNodesOf(judge({ ...views, vps: { ...views.vps, isSameAccount: false } }))).toEqual([
      "talos-vps-cp-1",
    ]);
  });

  it.each([
    ["a stranger", vms],
    [undefined, []],
  ])("judges guests with the same IDs and the name %s", (name, lost) => {
    const guests = all.home.guests.map((guest) => ({ ...guest, name }));
    expect(lostNodesOf(judge({ ...all, home: { ...all.home, guests } }))).toEqual(lost);
  });

  it.each<[string, Views, Partial<Evidence>]>([
    ["deletes no machine", all, { named: ["vps", "home"] }],
    ["still responds", otherHost, { named: ["home"], responding: ["talos-pve-gpu-0"] }],
    ["etcd.md#no-quorum", viewsWithout(/vps/), {}],
  ])("refuses with '%s'", (text, views, more) => {
    expect(judge(views, more).refusals).toEqual([expect.stringContaining(text)]);
  });
});

describe("what the state forgets", () => {
  it("is nothing without a loss", () => {
    expect(forgotten(all)).toEqual([]);
  });

  it("is all of Proxmox and the machine configs of its VMs for a new host", () => {
    const isAtHome = ({ type, urn }: Resource): boolean =>
      type.includes("proxmoxve") || urn.includes("ConfigurationApply::talos-pve");
    expect(forgotten(otherHost, { named: ["home"] }).map(referenceOf)).toEqual(
      resources.filter(isAtHome).map(referenceOf),
    );
  });

  it("is no key, address, account or surviving worker for a new cluster", () => {
    const lost = forgotten(viewsWithout(/-cp-/));
    const kept = resources.filter((resource) => !lost.includes(resource));
    expect(
      lost
        .map(({ type }) => type)
        .filter((type) => /^random|:Secrets$|PrimaryIp|:Token$/.test(type)),
    ).toEqual([]);
    expect(
      kept.map(({ type }) => type).filter((type) => /kubernetes|Bootstrap/.test(type)),
    ).toEqual([]);
    expect(kept.filter(isMachine).map(resourceNameOf)).toEqual(vms.slice(1));
  });

  it("is not the new VM with the ID of a lost one", () => {
    const vm = { urn: "vm", type: resourceType.homeVm, id: "2100" };
    expect(fingerprintOf({ ...vm, created: "2026-01-01" })).not.toBe(
      fingerprintOf({ ...vm, created: "2026-02-01" }),
    );
  });
});

describe("the state in the backend", () => {
  const at = (time: string, own = resources): ExportedState =>
    parseState(JSON.stringify({ version: 3, deployment: { manifest: { time }, resources: own } }));

  it.each([
    ["2026-03-01T00:00:00Z", undefined],
    ["2026-02-01T00:00:00Z", undefined],
    ["2026-02-01T01:00:00+02:00", "is older than its backup"],
  ])("of %s: %s", (time, fault) => {
    expect(stateFault(at(time), at("2026-02-01T00:00:00Z"))).toBe(fault);
  });

  it("is refused if it is that of another cluster", () => {
    expect(stateFault(at("2026-03-01", []), at("2026-02-01"))).toContain("other authorities");
  });
});

it("continues a plan unless the cluster has had a later restore", () => {
  const journal = { recovery: { id: "own" }, follows: "earlier" } as RestoreJournal;
  for (const id of [undefined, "own", "earlier"]) refuseOutdated(journal, id, "main");
  expect(() => {
    refuseOutdated(journal, "later", "main");
  }).toThrow("restore.main.json");
});
