import { writeJournal } from "../../cli/backups/loss/journal";
import { parseState } from "../../base/pulumi/state";
import { closeFakeNodes, controlPlane, FakeNodes, worker } from "../cli/maintenance/fakeNodes";
import { fakeProject } from "../support/fakeCluster";
import { type FakeProgram, runHybrid } from "../support/runHybrid";
import { homeNode } from "../support/settings";

/* `tests/cli/upCommand.test.ts` has the same for `hybrid up`. */

afterEach(closeFakeNodes);

const type = "kubernetes:core/v1:Namespace";
const namespace = { urn: `urn:pulumi:main::hybrid::hybrid:app:App$${type}::notes`, type };

/** Gives the state a due step. Its import is the action `migrate`. */
function withDueStep(fake: FakeNodes): FakeNodes {
  fake.resources.push(namespace);
  const pulumi = fake.programs["pulumi"] as Exclude<FakeProgram, "real">;
  fake.programs["pulumi"] = (args, options) => {
    if (args[1] === "import") {
      fake.actions.push("migrate");
      fake.resources.splice(0, Infinity, ...parseState(String(options.input)).deployment.resources);
    }
    if (args[0] !== "preview" || !args.includes("--import-file")) return pulumi(args, options);
    void pulumi(args, options);
    return { stdout: '{"steps": []}' };
  };
  return fake;
}

const isMigrated = ({ resources }: FakeNodes): boolean =>
  resources.some(({ urn, retainOnDelete }) => urn === namespace.urn && retainOnDelete);

it.each([
  ["upgrade", { talosVersion: "v1.13.9" }, "image image etcd migrate drain"],
  ["replace-node worker", {}, "migrate drain reset replace"],
])(
  "'hybrid %s' migrates only after a yes, and before a node changes",
  async (line, cluster, start) => {
    const fake = withDueStep(await FakeNodes.start({ cluster }, [controlPlane, worker]));
    await fake.hybrid(line, { input: "no\n", onPause: fake.beat });
    expect(fake.actions).toEqual([]);
    const { code } = await fake.hybrid(line, { input: "yes\n", onPause: fake.beat });
    expect(fake.actions.join(" ")).toMatch(RegExp(`^${start}`));
    expect([code, isMigrated(fake)]).toEqual([0, true]);
  },
);

it("'hybrid recover' migrates", async () => {
  const fake = withDueStep(await FakeNodes.start());
  const { code } = await fake.hybrid("recover");
  expect([code, isMigrated(fake)]).toEqual([0, true]);
});

it("'hybrid restore' migrates before it deploys", async () => {
  const sites = { vps: undefined, home: { proxmox: { endpoint: "https://127.0.0.1:1/" } } };
  const first = homeNode({ name: "cp", role: "controlplane", address: "10.2.1.1", vmId: 2_101 });
  const fake = withDueStep(await FakeNodes.start({ sites, gateway: undefined }, [first, worker]));
  const lists = { volumes: [], stores: [], waiting: [], namespaces: [], claims: [], databases: [] };
  const more = { adopted: [], leftOut: [], withSurvivors: [], optedIn: [], withoutBackup: [] };
  const recovery = { ...lists, ...more, id: "1", isNewCluster: false };
  const journal = { recovery, isNewCluster: false, lostNodes: [], lostResources: [] };
  writeJournal({ directory: fake.directory, stack: "main" }, journal);
  const env = { PULUMI_BACKEND_URL: `file://${fake.directory}` };
  await fake.hybrid("restore --yes", { onPause: fake.cluster.onPause, env });
  expect(fake.actions).toEqual(["migrate", "deploy"]);
});

it("'hybrid state migrate' says what Ctrl-C in an export has left", async () => {
  const ctrlC = new AbortController();
  const pulumi: FakeProgram = () => {
    ctrlC.abort();
    return { code: 130 };
  };
  const { stderr } = await runHybrid("state migrate --stack main", {
    directory: fakeProject({}),
    interruption: ctrlC.signal,
    programs: { pulumi },
  });
  expect(stderr).toContain("interrupted: the state of main is not migrated");
});
