import { openStack, type RestoreInvocation } from "../../../cli/commands/restore/context";
import { impliedChanges } from "../../../cli/commands/restore/survey";
import type { Verdict } from "../../../cli/commands/restore/verdict";
import { extended } from "../../../cli/stack/context";
import { dnsRelease } from "../../support/dnsRelease";
import { closeFakes, fakeProject, fakeStackFile } from "../../support/fakeCluster";
import { fakeContext, fakeMachine } from "../../support/runHybrid";
import { pulumiWith } from "../maintenance/fakeNodes";

afterEach(closeFakes);

it("gives a new cluster the owner ID of the lost one's DNS records", async () => {
  const dns = { provider: { name: "cloudflare", zones: ["example.net"] } };
  const directory = fakeProject({
    "Pulumi.main.yaml": fakeStackFile({ cluster: { name: "main" }, dns }),
  });
  const machine = fakeMachine({ programs: { pulumi: pulumiWith([]) } });
  const invocation = extended(fakeContext({ directory, stack: "main" }, machine), { options: {} });
  const run = await openStack(invocation as RestoreInvocation);
  expect(impliedChanges(run, [dnsRelease("main")], { isNewCluster: true } as Verdict, [])).toEqual([
    { path: "dns.provider.ownerId", value: "main" },
  ]);
});
