import { readFileSync, statSync } from "node:fs";
import path from "node:path";
import { parseSheet } from "../../../cli/backups/sheet/sheet";
import { parseState } from "../../../base/pulumi/state";
import { exampleText } from "../../support/examples";
import { closeFakes, fakeProject, fakeStackFile } from "../../support/fakeCluster";
import { pulumiProgram } from "../../support/fakePulumi";
import { recordedText } from "../../support/recordedState";
import { runHybrid } from "../../support/runHybrid";

afterEach(closeFakes);

const release = "2984b9e6";

it("'hybrid sheet' gives the keys that 0.4.0 has given, and only to a terminal or to keys/", async () => {
  const recorded = parseSheet(recordedText(release, "sheet.txt"));
  const directory = fakeProject({
    "Pulumi.prod.yaml": recordedText(release, "Pulumi.prod.yaml"),
    "keys/age-identity.txt": recorded.identity ?? "",
    "keys/prod.passphrase": "recorded",
  });
  const given = { directory, programs: { pulumi: pulumiProgram([], () => ({})) } };
  expect(await runHybrid("sheet", given)).toMatchObject({ code: 2, stdout: "" });
  const { code, output } = await runHybrid("sheet --save", given);
  expect([code, output]).toEqual([0, expect.not.stringContaining("AGE-SECRET-KEY")]);
  const file = path.join(directory, "keys", "prod.sheet.txt");
  const { bucket, prefix, accessKeyId, secretKey, identity, passphrase } = recorded;
  expect(parseSheet(readFileSync(file, "utf8"))).toMatchObject({
    bucket,
    prefix,
    accessKeyId,
    secretKey,
    identity,
    passphrase,
  });
  expect(statSync(file).mode & 0o077).toBe(0);
});

it("'hybrid state forget-home' releases the resources at home, once the stack file has no node there", async () => {
  const recorded = recordedText(release, "state.json");
  let state = recorded;
  const pulumi = pulumiProgram([], (_, { input = state }) => ({
    stdout: (state = input.toString()),
  }));
  const forget = (stackFile: string) =>
    runHybrid("state forget-home", {
      directory: fakeProject({ "Pulumi.prod.yaml": stackFile }),
      programs: { pulumi },
    });
  expect((await forget(fakeStackFile())).stderr).toContain("still has nodes at home");
  expect(state).toBe(recorded);
  expect(await forget(exampleText("one-vps"))).toMatchObject({ code: 0 });
  const releasedAt = (vendor: string): ReadonlySet<boolean> =>
    new Set(
      parseState(state)
        .deployment.resources.filter(({ type }) => type.startsWith(vendor))
        .map(({ protect, retainOnDelete }) => !protect && retainOnDelete === true),
    );
  expect([releasedAt("proxmoxve:"), releasedAt("hcloud:index/server:")]).toEqual([
    new Set([true]),
    new Set([false]),
  ]);
});
