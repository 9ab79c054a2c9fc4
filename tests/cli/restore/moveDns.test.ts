import { charts } from "../../../catalog";
import { openStack, type RestoreInvocation } from "../../../cli/commands/restore/context";
import { takeOverDns } from "../../../cli/commands/restore/move/dns";
import { extended } from "../../../cli/stack/context";
import { defaultOwnerId } from "../../../config/deployed/state/dnsOwner";
import { dnsRelease } from "../../support/dnsRelease";
import { closeFakes, FakeCluster, fakeProject, fakeStackFile } from "../../support/fakeCluster";
import { fakeContext, fakeMachine, type FakeProgram } from "../../support/runHybrid";
import { pulumiWith } from "../maintenance/fakeNodes";

afterEach(closeFakes);

const { namespace, release } = charts.providerExternalDns;
const externalDns = `/apis/apps/v1/namespaces/${namespace}/deployments/${release}`;

/** Moves from a stack with these zones at a provider to one with example.net and example.com. */
async function takeOver(oldZones: readonly string[], input: string, deployedId = "old-cluster") {
  const old = await FakeCluster.start({ stack: "old" });
  old.set(externalDns, { spec: { replicas: 1 } });
  const fileOf = (name: string, zones: readonly string[]): string =>
    fakeStackFile({ cluster: { name }, dns: { provider: { name: "cloudflare", zones } } });
  const directory = fakeProject({
    "Pulumi.old.yaml": fileOf("old-cluster", oldZones),
    "Pulumi.new.yaml": fileOf("new-cluster", ["example.net", "example.com"]),
  });
  const seed = {
    urn: "urn:pulumi:old::hybrid::hybrid:secrets:PersistentAuth$random:index/randomBytes:RandomBytes::auth-seed",
    type: "random:index/randomBytes:RandomBytes",
    outputs: { base64: btoa("seed") },
  };
  const resources = [seed, dnsRelease(deployedId), ...old.resources];
  const pulumi: FakeProgram = (args, options) =>
    pulumiWith(args.includes("old") ? resources : [])(args, options);
  const machine = fakeMachine({ input, programs: { pulumi } });
  const invocation = extended(fakeContext({ directory, stack: "new" }, machine), { options: {} });
  await takeOverDns(await openStack(invocation as RestoreInvocation), "old");
  const writes = machine.calls.filter((call) => /^pulumi (up|config set)/.test(call));
  return { ...machine.printed, writes, old };
}

describe("the DNS records after a move", () => {
  it("are taken over with the old owner ID, after a question that names the zones of both stacks", async () => {
    const { stdout, stderr, writes, old } = await takeOver(["example.net"], "yes\n");
    expect(stdout).toContain("records in example.net to new,");
    expect(stderr).toContain("using the cluster of the stack old");
    expect(old.objects.get(externalDns)).toMatchObject({ spec: { replicas: 0 } });
    expect(writes).toEqual([
      expect.stringMatching(/config set .*--stack new .*hybrid:dns.provider.ownerId old-cluster$/),
      expect.stringMatching(/^pulumi up .*--stack new /),
    ]);
  });

  it("are taken over with the ID that the old stack has generated", async () => {
    const generated = defaultOwnerId("old-cluster", btoa("seed"));
    const { writes } = await takeOver(["example.net"], "yes\n", generated);
    expect(writes[0]).toMatch(new RegExp(`hybrid:dns.provider.ownerId ${generated}$`));
  });

  it("stay with the old stack if the owner declines", async () => {
    const { stdout, writes, old } = await takeOver(["example.net"], "no\n");
    expect(stdout).toMatch(/still lead to old.*owner ID old-cluster/s);
    expect([writes, old.changes]).toEqual([[], []]);
  });

  it("stay without a question if the stacks share no zone", async () => {
    const { stdout, writes, old } = await takeOver(["other.example.net"], "yes\n");
    expect([stdout, writes, old.changes]).toEqual(["", [], []]);
  });
});
