import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { replaceNodeCommand } from "../../../cli/commands/replace-node/definition";
import { upCommand } from "../../../cli/commands/up/definition";
import { upgradeCommand } from "../../../cli/commands/upgrade/definition";
import type { NodeContext } from "../../../cli/deploy/nodes/context";
import { pulumiOf } from "../../../cli/deploy/nodes/programs";
import { engineFailure, runEngine } from "../../../cli/stack/state/runEngine";
import { run } from "../../../base/processes";
import { fakeContext, fakeMachine } from "../../support/runHybrid";

it.each(["exit 0", "kill -KILL $$"])("removes the files of the plugins after '%s'", async (end) => {
  const TMPDIR = mkdtempSync(path.join(tmpdir(), "hybrid-test-"));
  try {
    const script = `#!/bin/sh\necho key >"$TMPDIR/kubeconfig1" && stat -c %a "$TMPDIR"\n${end}\n`;
    writeFileSync(path.join(TMPDIR, "pulumi"), script, { mode: 0o700 });
    const env = { TMPDIR, PATH: `${TMPDIR}:/usr/bin:/bin` };
    const stack = fakeContext(
      { directory: TMPDIR },
      fakeMachine({ programs: { pulumi: "real" } }),
    ) as NodeContext;
    const results = [
      await runEngine({ run, logFile: path.join(TMPDIR, "log") }, ["up"], { env }),
      await pulumiOf(stack, { variables: env }).run(["preview"]),
    ];
    expect(results.map(({ output }) => output)).toEqual(["700\n", "700\n"]);
    expect(readdirSync(TMPDIR)).toEqual(["log", "pulumi"]);
  } finally {
    rmSync(TMPDIR, { recursive: true });
  }
});

it("contradicts the plugin's advice to forget an unreachable cluster", () => {
  const output = "error: unreachable. Set the PULUMI_K8S_DELETE_UNREACHABLE environment variable";
  expect(engineFailure("refresh", { code: 1, output }, { logFile: "log" })).toContain("Do not set");
});

it.each([upCommand, upgradeCommand, replaceNodeCommand])(
  "hybrid $name installs Helm, which the hook of a chart upgrade starts",
  (command) => {
    expect(command.needs?.({ options: {} } as never).tools).toContain("helm");
  },
);
