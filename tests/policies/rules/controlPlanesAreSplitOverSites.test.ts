import { controlPlanesAreSplitOverSites } from "../../../policies/rules/placement/controlPlanesAreSplitOverSites";
import { type Subject, unknown, urnOf, violationsOf } from "../../support/violationsOf";
import { toAllow } from "../permissions";
import { cluster, compliantCluster, node } from "../subjects";

const fix = ` Fix: ${controlPlanesAreSplitOverSites.remediationSteps ?? ""}`;
const wrongCount = (count: number, name = "cluster 'hybrid'"): string =>
  `${name}: ${count} control planes in all, expected an odd number of at least 3.${fix}`;

const home = { site: "home" };

describe("control-planes-are-split-over-sites", () => {
  it.each<{ readonly of: string; readonly resources: readonly Subject[] }>([
    { of: "two on VPS, one at home and workers", resources: compliantCluster },
    {
      of: "three on VPS and two at home",
      resources: [
        cluster,
        ...["a", "b", "c"].map((name) => node(name)),
        node("d", home),
        node("e", home),
      ],
    },
    { of: "a stack without a cluster", resources: [] },
  ])("accepts $of", async ({ resources }) => {
    expect(await violationsOf(controlPlanesAreSplitOverSites, resources)).toEqual({
      violations: [],
      urns: [],
      unchecked: [],
    });
  });

  it.each([
    { of: "a cluster without nodes", nodes: [], messages: [wrongCount(0)] },
    {
      of: "one control plane per site",
      nodes: [node("a"), node("b", home)],
      messages: [wrongCount(2)],
    },
    {
      of: "a fourth on an unknown site",
      nodes: [node("a"), node("b"), node("c", home), node("d", { site: "moon" })],
      messages: [wrongCount(4)],
    },
  ])("reports $of at the cluster", async ({ nodes, messages }) => {
    const verdict = await violationsOf(controlPlanesAreSplitOverSites, [cluster, ...nodes]);

    expect(verdict.violations).toEqual(messages);
    expect(new Set(verdict.urns)).toEqual(new Set([urnOf(cluster)]));
  });

  it("checks each cluster by itself, and nodes outside of all clusters", async () => {
    const other = { type: cluster.type, name: "other" };
    const { violations } = await violationsOf(controlPlanesAreSplitOverSites, [
      ...compliantCluster,
      other,
      node("x", { parent: other }),
      { ...node("y"), parent: { type: "pulumi:pulumi:Stack", name: "absent" } },
    ]);

    expect(violations).toEqual([
      wrongCount(1, "cluster 'other'"),
      wrongCount(1, "nodes outside a cluster"),
    ]);
  });

  it("lists an unknown role as unchecked, and checks the other cluster", async () => {
    const other = { type: cluster.type, name: "other" };
    const verdict = await violationsOf(controlPlanesAreSplitOverSites, [
      cluster,
      node("a", { role: unknown }),
      other,
    ]);

    expect(verdict.violations).toEqual([wrongCount(0, "cluster 'other'")]);
    expect(verdict.unchecked).toEqual(["string value at .role can't be known during preview"]);
  });

  it("uses the configured numbers, and rejects even ones", async () => {
    const nodes = [cluster, node("a"), node("b"), node("c"), node("d", home), node("e", home)];
    const five = { vpsControlPlanes: 3, homeControlPlanes: 2 };

    expect((await violationsOf(controlPlanesAreSplitOverSites, nodes, five)).violations).toEqual(
      [],
    );
    const even = await violationsOf(controlPlanesAreSplitOverSites, nodes.slice(0, 5), {
      vpsControlPlanes: 3,
      homeControlPlanes: 1,
    });
    expect(even.violations).toEqual([wrongCount(4)]);
    const other = await violationsOf(controlPlanesAreSplitOverSites, nodes, {
      vpsControlPlanes: 2,
    });
    expect(other.violations).toEqual([
      `cluster 'hybrid': 3 control planes on VPS, expected 2.${fix}` +
        toAllow("control-planes-are-split-over-sites", { vpsControlPlanes: 3 }),
    ]);
  });
});
