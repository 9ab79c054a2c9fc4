import { execFileSync } from "node:child_process";
import { flavors } from "../../../components/vault/flavors";
import { root } from "../../../config/root";
import { needs as acmeNeeds } from "../../acme/drills";
import { needs as rfc2136Needs } from "../../rfc2136/drills";
import { ciliumNeeds } from "../../cilium/prerequisites";
import { programNames } from "../../controlPlane/programs";
import { drillNames, drills } from "../../drills/registry";
import { serviceDrills } from "../../drills/services";
import { etcdNeeds } from "../../etcd/drills";
import { meshNeeds } from "../../mesh/drills";
import { podNeeds } from "../../pods/drills";
import { realNodeNeeds } from "../../realNode/prerequisites";
import { stepOf, stepsLeftTo } from "../../runbooks/page";
import { stateNeeds } from "../../state/drills";
import { talosNeeds } from "../../talos/drills";
import { talosClusterNeeds } from "../../talosCluster/drills";
import { vaultNeeds } from "../../vault/configuration";
import { verifyNeeds } from "../../verify/drills";
import { volumeNeeds } from "../../volumes/drills";

/** What `make drill` installs in a new checkout, without the project's packages and Pulumi. */
function installedFor(name: string, ownCharts = ""): readonly string[] {
  const trace = execFileSync(
    "make",
    ["-n", "--always-make", "--trace", "drill", `NAME=${name}`, `OWN_CHARTS=${ownCharts}`],
    {
      cwd: root,
      encoding: "utf8",
      env: { ...process.env, LC_ALL: "C" },
    },
  );
  return [...trace.matchAll(/target '(?:\.tools\/\S*bin\/([\w-]+)|(lab\/node_modules)\S+)'/g)]
    .map(([, tool, packages = ""]) => tool ?? packages)
    .filter((tool) => !tool.startsWith("pulumi"))
    .toSorted();
}

it.each<[string, readonly string[] | undefined]>([
  ["", []],
  ["no-such-drill", []],
  ["galera", []],
  ["home-proxy", []],
  ["proxy", ["lab/node_modules"]],
  ["again", [...programNames, "talos-config"]],
  ["identity", [...programNames, "talos-config", "kubectl"]],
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
  ["vault", vaultNeeds(flavors.openbao).programs],
  ["hashicorp-vault", vaultNeeds(flavors.vault).programs],
  ["verify", [...realNodeNeeds.programs, ...verifyNeeds.programs]],
  ["volumes", volumeNeeds.programs],
])("make drill NAME=%s installs exactly the programs of the drill", (name, programs) => {
  expect(installedFor(name)).toEqual(
    programs?.map((one) => one.replace(/.*\/bin\//, "")).toSorted(),
  );
});

const withoutControlPlane = new Set([
  "admission",
  "buckets",
  ...serviceDrills.map(({ name }) => name),
]);

it.each(drills.filter(({ name }) => !withoutControlPlane.has(name)))(
  "make drill NAME=$name installs a control plane and the clients of its runbook steps",
  ({ name, aliases = [] }) => {
    const commands = [name, ...aliases].flatMap(stepsLeftTo).map(stepOf).join("\n");
    const clients = commands.match(/\b(kubectl|talosctl|helm|etcdctl|etcdutl)\b/g) ?? [];
    const installed = installedFor(name);
    expect(installed).toEqual(expect.arrayContaining([...programNames, ...clients]));
    for (const alias of aliases) expect(installedFor(alias)).toEqual(installed);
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

it.each([
  ["yes", true],
  ["", false],
])("make test-clusters builds the Talos container only on Debian: '%s'", (isDebian, isBuilt) => {
  const args = ["-n", "--always-make", "test-clusters", `IS_DEBIAN=${isDebian}`];
  const commands = execFileSync("make", args, { cwd: root, encoding: "utf8" });
  expect(commands.includes("tools/talos-node/container.sh")).toBe(isBuilt);
});
