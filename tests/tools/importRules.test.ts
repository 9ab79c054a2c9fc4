import path from "node:path";
import { runSync } from "../../base/processes";
import { root } from "../../base/root";

/* Lint passes on the tree. These imports show that its rule also refuses. */

type Case = readonly [from: string, to: string, problem: RegExp];

const refused: readonly Case[] = [
  ["base/json.ts", "catalog/images.ts", /'base' may import no other layer/],
  ["config/validate.ts", "platform/apps/section.ts", /'config' may import/],
  ["components/vault/index.ts", "platform/plans/plans.ts", /'components' may import/],
  ["config/validate.ts", "migrations/platform/databases.ts", /core may not import/],
  ["config/sections/node.ts", "config/checks/index.ts", /comes later/],
  ["base/values.ts", "base/pulumi/cli.ts", /comes later/],
  ["components/talosNode/machineConfig/a.ts", "components/talosNode/gate/a.ts", /comes later/],
  ["platform/apps/model/resolve.ts", "platform/apps/checks/apps.ts", /comes later/],
  ["platform/apps/components/app.ts", "platform/stages/load.ts", /comes later/],
  ["config/new/file.ts", "config/names/siteLabel.ts", /needs its place/],
  ["components/new/index.ts", "base/json.ts", /one folder for each component/],
  ["components/shared/run/hooks.ts", "components/vault/names.ts", /'shared' may import nothing/],
  ["components/galeraDns/index.ts", "config/settingsInCode.ts", /Only HybridCluster validates/],
  ["policies/pack.ts", "platform/apps/components/app.ts", /may import a component/],
  ["platform/features/gitops/plan.ts", "components/vault/names.ts", /may import a component/],
  ["platform/features/gitops/plan.ts", "cli/base/wait.ts", /'platform' may import/],
  ["platform/features/gitops/plan.ts", "platform/features/login/component.ts", /a component/],
  ["platform/features/gitops/plan.ts", "platform/features/login/rules.ts", /Only its layer/],
  ["platform/settings/schema.ts", "platform/features/index.ts", /as an argument/],
  ["cli/stack/context.ts", "cli/deploy/up/run.ts", /comes later/],
  ["cli/commands/up/run.ts", "cli/commands/map/run.ts", /another command/],
  ["program.ts", "cli/main.ts", /'composition' may import/],
  ["lab/lab.ts", "tests/drills/harness/drill.ts", /'lab' may import/],
  ["tests/drills/dns/a/main.ts", "tests/drills/nodes/a.ts", /another subject/],
  ["tests/drills/features/login/a.ts", "tests/drills/features/scan/a.ts", /another subject/],
];

/** Jest does not load the linter's ES modules. */
function problemsOf(cases: readonly Case[]): readonly string[] {
  const script = `
    const { importProblem } = require(${JSON.stringify(path.join(root, "tools/lint/imports.mts"))});
    for (const [from, to] of ${JSON.stringify(cases)}) console.log(importProblem({ from, to, isType: false }));`;
  return runSync(process.execPath, ["-e", script]).stdout.split("\n");
}

const problems = problemsOf(refused);

it.each(refused.map((row, index) => [...row, index] as const))(
  "%s may not import %s",
  (_from, _to, problem, index) => {
    expect(problems[index]).toMatch(problem);
  },
);
