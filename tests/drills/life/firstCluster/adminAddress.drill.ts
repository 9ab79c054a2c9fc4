import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { connectionError } from "../../../../cli/health/doctor/reachability";
import { type Json, objectsAt, textAt } from "../../../../base/json";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { networkSettings } from "../../../../simulation/network/network";
import { changeSetting } from "../../../../simulation/settings";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { leftovers } from "../../grounds/cluster/leftovers";
import { prepareForLab, Owner, stack } from "../../harness/owner";
import { startVendors } from "../../grounds/cluster/vendors";
import { checkEnd, fails } from "../../harness/hybrid";

/** None of them is contacted. A deployment refuses the domains and addresses of the documentation. */
const domain = "admin-address.test";
const [first, second, third, fourth, fifth] = [
  "5.6.7.8",
  "5.6.7.9",
  "5.6.7.10",
  "5.6.7.11",
  "5.6.7.12",
];

const token = "AdminAddressDrill".padEnd(64, "0");
const healthy = `Cluster ${stack}: healthy`;

const types =
  (text: string) =>
  (command: ChildProcess): unknown =>
    command.stdin?.write(`${text}\n`);

interface Home {
  readonly context: DrillContext;
  readonly owner: Owner;
  /** Gives the router another public address, and waits until the firewall refuses it. */
  readonly moveTo: (address: string) => Promise<void>;
  /** The networks to which the APIs are open, for each rule. */
  readonly admitted: () => readonly (readonly string[])[];
}

const fileOf = ({ project }: Owner, name: string): string =>
  readFileSync(path.join(project, name), "utf8");

async function changedAddress({ context, owner, moveTo, admitted }: Home): Promise<void> {
  const stackFile = (): string => fileOf(owner, `Pulumi.${stack}.yaml`);
  const before = stackFile();
  await moveTo(second);
  const note = `expected the public address of this machine, ${second}, got ${first}/32`;
  for (const args of [["doctor", "--only", "nodes"], ["verify"], ["upgrade"], ["up", "--yes"]]) {
    checkEnd(context, await owner.hybrid(args), 1, note);
  }
  const question = "[yes/add/no]";
  const declined = await owner.hybrid(["up", "--yes"], {
    isTerminal: true,
    at: { [question]: types("no") },
  });
  checkEnd(context, declined, 1, question, "Nothing was deployed");
  context.check(
    "nothing has changed",
    [stackFile(), admitted()],
    [before, [[`${first}/32`], [`${first}/32`]]],
  );

  const at = { [question]: types("yes"), "[yes/no]": types("no") };
  const end = await owner.hybrid(["up"], { isTerminal: true, at });
  checkEnd(context, end, 0, `Replace ${first}/32 by ${second}/32`, `${stack}: no changes`, healthy);
  context.check(
    "it asks nothing else, and ends without the note",
    /\[yes\/no\]|offers to replace/.test(end.output),
    false,
  );
  context.check("the stack file", stackFile(), before.replace(`${first}/32`, `${second}/32`));
  context.check("the firewall", admitted(), [[`${second}/32`], [`${second}/32`]]);
}

async function editedByHand({ context, owner, moveTo, admitted }: Home): Promise<void> {
  await moveTo(third);
  owner.edit((file) => {
    file.setIn(["config", "hybrid:network", "adminCidrs", 0], `${third}/32`);
  });
  const end = await owner.hybrid(["up", "--yes"]);
  context.measure("its output", `\n${end.output}`);
  checkEnd(context, end, 0, `${stack}: deployed`);
  context.check("the firewall", admitted(), [[`${third}/32`], [`${third}/32`]]);
}

/** The fix of a finding can need the cluster, so the refusal must not lock the owner out. */
async function withFindings({ context, owner, moveTo, admitted }: Home): Promise<void> {
  const dashboards = { enabled: true, namespace: "monitoring" };
  const cases = [
    [fourth, ["hybrid:helmValues"], { cilium: { dashboards } }, "overrides-fit-a-new-cluster"],
    [fifth, ["hybrid:policy", "locations"], ["nowhere"], "servers-are-as-agreed"],
  ] as const;
  for (const [address, keys, value, finding] of cases) {
    await moveTo(address);
    owner.edit((file) => {
      file.setIn(["config", "hybrid:network", "adminCidrs", 0], `${address}/32`);
    });
    const undo = owner.edit((file) => {
      file.setIn(["config", ...keys], value);
    });
    checkEnd(context, await owner.hybrid(["up", "--yes"]), fails, finding);
    const isAdmitted = admitted().map((networks) => networks.includes(`${address}/32`));
    context.check("the firewall admits the address", isAdmitted, [true, true]);
    undo();
  }
}

async function destroyedAndCreated({ context, owner }: Home): Promise<void> {
  const authority = (): string =>
    textAt(
      objectsAt(parse(fileOf(owner, "kubeconfig")) as Json, "clusters")[0],
      "cluster",
      "certificate-authority-data",
    );
  const before = authority();
  const name = textAt(
    parse(fileOf(owner, `Pulumi.${stack}.yaml`)) as Json,
    "config",
    "hybrid:cluster",
    "name",
  );
  const question = "type the name of the cluster:";
  const yes = await owner.hybrid(["destroy", "--yes"], {
    isTerminal: true,
    at: { [question]: types("yes") },
  });
  checkEnd(context, yes, 1, "Nothing was deleted");
  const at = { "removing the protections …": (command: ChildProcess) => command.kill("SIGINT") };
  checkEnd(context, await owner.hybrid(["destroy", "--confirm", name], { at }), 130, "continues");
  checkEnd(context, await owner.hybrid(["up", "--yes"]), 1, "its destruction has not ended");

  checkEnd(context, await owner.hybrid(["state", "restore", "--replace"]), 0);
  checkEnd(context, await owner.hybrid(["up", "--yes"]), 0, healthy);

  const end = await owner.hybrid(["destroy"], {
    isTerminal: true,
    at: { [question]: types(name) },
  });
  checkEnd(context, end, 0, "the state is backed up", "snapshot", "is destroyed");
  context.check("what Hetzner has beside the snapshot", leftovers(context.stage.lab.world), []);
  checkEnd(context, await owner.hybrid(["up", "--yes"]), 0, `${stack}: deployed`);
  context.check(
    "the new cluster has the old authority",
    before !== "" && authority() === before,
    true,
  );
}

async function run(context: DrillContext): Promise<void> {
  const { world } = context.stage.lab;
  const cloud = new HetznerCloud(world);
  const accounts = {
    hetznerTokens: { [token]: "read and write" } as const,
    proxmoxTokens: [],
    publicAddress: first,
  };
  const vendors = await startVendors(context.stage.lab, accounts);
  try {
    const owner = new Owner(context.stage, vendors.variables);
    const home: Home = {
      context,
      owner,
      admitted: () =>
        cloud
          .all("firewall")
          .flatMap(({ rules }) => rules)
          .filter(({ port }) => port === "6443" || port === "50000")
          .map(({ sourceIps }) => sourceIps),
      moveTo: async (address) => {
        accounts.publicAddress = address;
        changeSetting(world, networkSettings.homeAddress, address);
        const server = cloud.all("primary_ip")[0]?.ip ?? "";
        await context.eventually("both APIs refuse it", ["ECONNREFUSED", "ECONNREFUSED"], () =>
          Promise.all([6443, 50000].map((port) => connectionError(server, port))),
        );
      },
    };
    await context.step("a cluster on one VPS", async () => {
      const args = [
        "init",
        "--defaults",
        "--shape",
        "one-vps",
        "--domain",
        domain,
        "--email",
        `ops@${domain}`,
      ];
      checkEnd(context, await owner.hybrid(args, { variables: { HCLOUD_TOKEN: token } }), 0);
      prepareForLab(context, owner);
      checkEnd(context, await owner.hybrid(["up", "--yes"]), 0, `${stack}: deployed`);
    });
    await context.step("the address changes, and one question replaces it", () =>
      changedAddress(home),
    );
    await context.step("an address that the stack file has needs no terminal", () =>
      editedByHand(home),
    );
    await context.step("a finding stops the deployment, and not the new address", () =>
      withFindings(home),
    );
    await context.step("the cluster is destroyed, and created again", () =>
      destroyedAndCreated(home),
    );
  } finally {
    vendors.close();
  }
}

export const adminAddress: Declaration = {
  name: "admin-address",
  description:
    "the public address of home changes: the commands say so, and one 'hybrid up' recovers",
  tools: ownerTools,
  run,
};
