import { serversAreBehindManagedFirewalls } from "../../../policies/rules/network/serversAreBehindManagedFirewalls";
import { type Subject, unknown, urnOf, violationsOf } from "../../support/violationsOf";
import { behind, firewall, node, server } from "../subjects";

const fix = ` Fix: ${serversAreBehindManagedFirewalls.remediationSteps ?? ""}`;
const unattached = (name: string): string =>
  `server '${name}': no firewall of this program is attached, expected at least one.${fix}`;
const foreign = (name: string, ids: string): string =>
  `server '${name}': firewall ids ${ids} are not all this program's, expected firewalls of this program only.${fix}`;

/** An existing firewall with its id. */
const made = (id: unknown): Subject => firewall(`f${String(id)}`, [], id);

/** A server with the ids of firewalls, and their sources. */
const attached = (firewallIds: unknown, ...firewalls: readonly Subject[]): readonly Subject[] => [
  ...firewalls,
  server("s", { firewallIds }, { propertyDependencies: { firewallIds: firewalls } }),
];
const silent: Subject = { ...firewall("silent", []), outputs: { rules: [] } };

const verdictOn = (resources: readonly Subject[], config = {}) =>
  violationsOf(serversAreBehindManagedFirewalls, resources, config);

describe("servers-are-behind-managed-firewalls", () => {
  it.each([
    { of: "nothing", resources: [] },
    { of: "a new firewall", resources: behind("s", firewall("f", [])) },
    { of: "two new firewalls", resources: behind("s", firewall("f", []), firewall("g", [])) },
    { of: "firewalls made before", resources: attached([1, 2], made("1"), made("2")) },
    { of: "a new one and an old one", resources: attached([1, unknown], made("1"), made(unknown)) },
    { of: "one that shows no id", resources: attached([1], silent) },
    { of: "one that shows no id yet", resources: attached([unknown], silent) },
  ])("accepts $of", async ({ resources }) => {
    expect(await verdictOn(resources)).toEqual({ violations: [], urns: [], unchecked: [] });
  });

  it("reports each server without a firewall of the program, at the server", async () => {
    const vps = node("vps-0");
    const home = { labels: { "hybrid.cluster/site": "home" } };
    const servers = [
      server("bare", { publicNets: undefined }),
      server("below", {}, { parent: vps }),
      server("elsewhere", home),
      server("empty", { firewallIds: [] }),
      server("other", {}, { propertyDependencies: { firewallIds: [vps] } }),
    ];
    const { violations, urns } = await verdictOn([vps, firewall("unused", []), ...servers]);

    expect(violations).toEqual(servers.map(({ name }) => unattached(name)));
    expect(urns).toEqual(servers.map(urnOf));
  });

  it.each([
    {
      of: "a raw id alone",
      resources: attached([99]),
      messages: [unattached("s"), foreign("s", "99")],
    },
    {
      of: "a raw id beside a firewall made before",
      resources: attached([1, 99], made("1")),
      messages: [foreign("s", "99")],
    },
    {
      of: "a raw id beside a new firewall",
      resources: attached([unknown, 99], made(unknown)),
      messages: [foreign("s", "99")],
    },
    {
      of: "a raw id beside a firewall that shows no id",
      resources: attached([1, 99], silent),
      messages: [foreign("s", "1, 99")],
    },
    {
      of: "a raw id beside one that shows no id yet",
      resources: attached([unknown, 99], silent),
      messages: [foreign("s", "99")],
    },
    {
      of: "a raw id in place of a firewall's",
      resources: attached([99], made("1")),
      messages: [unattached("s"), foreign("s", "99")],
    },
    {
      of: "no id in place of a new firewall's",
      resources: attached([], made(unknown)),
      messages: [unattached("s")],
    },
    {
      of: "no id in place of a firewall's",
      resources: attached([], made("1")),
      messages: [unattached("s")],
    },
  ])("reports $of", async ({ resources, messages }) => {
    expect((await verdictOn(resources)).violations).toEqual(messages);
  });

  it.each([
    { of: "more ids than there are new firewalls", ids: [unknown, unknown] },
    { of: "the whole list", ids: unknown },
    { of: "the list, which is not shown before its server exists,", ids: undefined },
  ])("lists $of as unchecked, and checks the next server", async ({ ids }) => {
    const verdict = await verdictOn([...attached(ids, made(unknown)), server("next")]);

    expect(verdict.violations).toEqual([unattached("next")]);
    expect(verdict.unchecked).toEqual(["some firewall ids of 's' can't be known during preview"]);
  });

  it("reports an attachment of a firewall made elsewhere", async () => {
    const attachment = (name: string, firewallId: unknown, ...firewalls: readonly Subject[]) => ({
      type: "hcloud:index/firewallAttachment:FirewallAttachment",
      name,
      inputs: { firewallId, serverIds: [1] },
      propertyDependencies: { firewallId: firewalls },
    });
    const [old, recent] = [made("1"), made(unknown)];
    const { violations } = await verdictOn([
      old,
      recent,
      attachment("old", 1, old),
      attachment("new", unknown, recent),
      attachment("raw", 99),
      attachment("other", 99, old),
      attachment("unknown", unknown),
    ]);

    expect(violations).toEqual(
      ["raw", "other", "unknown"].map(
        (name) =>
          `firewall attachment '${name}': attaches a firewall that is not this program's, expected firewalls of this program only.${fix}`,
      ),
    );
  });

  describe("beside the firewall of a node", () => {
    const [cluster, office] = [made("1"), made("2")];
    const labels = { cluster: "main", role: "worker" };
    const links = { propertyDependencies: { firewallIds: [cluster] } };
    const inputs = { firewallIds: [1], labels };
    const old = { ...server("vps-0", inputs, links), outputs: { ...inputs, id: "7" } };
    const recent = { ...old, outputs: { ...inputs, id: unknown } };
    const attachment = (more: object, of = office): Subject => ({
      type: "hcloud:index/firewallAttachment:FirewallAttachment",
      name: "office",
      inputs: { firewallId: of === office ? 2 : 1, ...more },
      propertyDependencies: { firewallId: [of], serverIds: [old] },
    });
    const applying = (to: object): Subject => ({
      ...firewall("office", []),
      inputs: { applyTos: [to] },
    });
    const violationsWith = async (...more: readonly Subject[]) =>
      (await verdictOn([cluster, office, ...more])).violations;
    const refusal = expect.stringMatching(/'office': applies to vps-0,.*publishedPorts/) as string;

    it.each([
      ["cluster=main", true],
      ["cluster == main,role!=controlplane", true],
      ["role in (controlplane, worker),cluster", true],
      ["role notin (controlplane),!spare", true],
      ["cluster=other", false],
      ["cluster=main,role in (a,b)", false],
      ["!cluster", false],
      ["spare", false],
    ])("the selector %s is refused: %s", async (labelSelector, isRefused) => {
      const users = [attachment({ labelSelectors: [labelSelector] }), applying({ labelSelector })];
      for (const user of users)
        expect(await violationsWith(old, user)).toEqual(isRefused ? [refusal] : []);
    });

    it("refuses the id of a node, also before it is known", async () => {
      expect(await violationsWith(old, attachment({ serverIds: [7] }))).toEqual([refusal]);
      expect(await violationsWith(old, applying({ server: 7 }))).toEqual([refusal]);
      expect(await violationsWith(recent, attachment({ serverIds: [unknown] }))).toEqual([refusal]);
    });

    it("accepts another server, and a firewall that the server lists itself", async () => {
      expect(await violationsWith(old, attachment({ serverIds: [8] }))).toEqual([]);
      expect(await violationsWith(old, attachment({ serverIds: [7] }, cluster))).toEqual([]);
    });
  });

  it("accepts only the exempted server", async () => {
    const exemptions = [
      { resource: "server 'mail'", reason: "behind a firewall of its own", expires: "2999-12-31" },
    ];
    const servers = [server("mail", { firewallIds: [99] }), server("mail-2")];

    expect((await verdictOn(servers, { exemptions })).violations).toEqual([unattached("mail-2")]);
  });
});
