import { flavors } from "../../../../components/vault/flavors";
import { needs as acmeNeeds } from "../../dns/acme/drills";
import { needs as rfc2136Needs } from "../../dns/rfc2136/drills";
import { ciliumNeeds } from "../../grounds/cilium/prerequisites";
import { programNames } from "../../../../lab/controlPlane/programs";
import { drillNames, drills, drillsNamed } from "../../harness/registry";
import { targetsOf } from "../../harness/tools";
import { etcdNeeds } from "../../backups/etcd/drills";
import { meshNeeds } from "../../network/mesh/drills";
import { podNeeds } from "../../apps/pods/drills";
import { realNodeNeeds } from "../../grounds/realNode/prerequisites";
import { stepOf, stepsLeftTo } from "../../harness/runbooks/page";
import { stateNeeds } from "../../backups/state/drills";
import { talosNeeds } from "../../nodes/talos/drills";
import { talosClusterNeeds } from "../../nodes/talosCluster/drills";
import { vaultNeeds } from "../../grounds/daemons/vault/configuration";
import { verifyNeeds } from "../../life/verify/drills";
import { volumeNeeds } from "../../backups/volumes/drills";

/** What `make drill` installs in a new checkout, without the project's packages and Pulumi. */
function installed(tools: readonly string[], ownCharts = ""): readonly string[] {
  return targetsOf(tools, `OWN_CHARTS=${ownCharts}`)
    .flatMap(
      (target) =>
        /^\.tools\/\S*bin\/([\w-]+)$/.exec(target)?.[1] ??
        /^tests\/drills\/node_modules/.exec(target)?.[0] ??
        [],
    )
    .filter((tool) => !tool.startsWith("pulumi"))
    .toSorted();
}

const installedFor = (name: string, ownCharts?: string): readonly string[] =>
  installed(
    drillsNamed(name).flatMap(({ tools }) => tools),
    ownCharts,
  );

it.each<[string, readonly string[] | undefined]>([
  ["galera", []],
  ["home-proxy", []],
  ["proxy", ["tests/drills/node_modules"]],
  ["again", [...programNames, "talos-config", "talosctl"]],
  ["identity", [...programNames, "talos-config", "kubectl", "helm", "talosctl", "gofakes3"]],
  ["admission", ["gator"]],
  ["acme", acmeNeeds.programs],
  ["cilium", [...ciliumNeeds.programs, "coredns"]],
  ["etcd", etcdNeeds.programs],
  ["mesh", meshNeeds.programs],
  ["pods", [...realNodeNeeds.programs, ...podNeeds.programs]],
  ["ready-made", realNodeNeeds.programs],
  ["real-node", realNodeNeeds.programs],
  ["rfc2136", rfc2136Needs.programs],
  ["state", stateNeeds.programs],
  ["talos", talosNeeds.programs],
  ["first-up", [...realNodeNeeds.programs, ...talosClusterNeeds.programs]],
  ["talos-cluster", [...realNodeNeeds.programs, ...talosClusterNeeds.programs]],
  ["two-sites", [...realNodeNeeds.programs, ...talosClusterNeeds.programs]],
  ["vault", [...(vaultNeeds(flavors.openbao).programs ?? []), "former-bao"]],
  ["hashicorp-vault", vaultNeeds(flavors.vault).programs],
  ["verify", [...realNodeNeeds.programs, ...verifyNeeds.programs]],
  ["volumes", volumeNeeds.programs],
])("make drill NAME=%s installs exactly the programs of the drill", (name, programs) => {
  expect(installedFor(name)).toEqual(
    programs?.map((one) => one.replace(/.*\/bin\//, "")).toSorted(),
  );
});

it("has a rule for each tool of each drill", () => {
  expect(installed(drills.flatMap(({ tools }) => tools))).toContain("weed");
});

const withoutCluster = new Set(["admission", "spellings"]);

it.each(drills.filter(({ name, programs }) => !programs && !withoutCluster.has(name)))(
  "make drill NAME=$name installs a control plane and the clients of its runbook steps",
  ({ name, aliases = [] }) => {
    const commands = [name, ...aliases].flatMap(stepsLeftTo).map(stepOf).join("\n");
    const clients = commands.match(/\b(kubectl|talosctl|helm|etcdctl|etcdutl)\b/g) ?? [];
    expect(installedFor(name)).toEqual(expect.arrayContaining([...programNames, ...clients]));
  },
);

it.each(drillNames.filter((name) => /^(replace-|upgrade)/.test(name)))(
  "make drill NAME=%s installs the clients that drain and reset a node",
  (name) => {
    expect(installedFor(name)).toEqual(expect.arrayContaining(["kubectl", "talosctl"]));
  },
);

it("installs Helm for the owner's charts", () => {
  expect(installedFor("again", "custom/index.ts")).toContain("helm");
});
