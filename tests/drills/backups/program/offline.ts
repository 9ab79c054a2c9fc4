import { existsSync, readdirSync, readFileSync } from "node:fs";
import { checkEnd, requireEnd } from "../../harness/hybrid";
import { stack, type Typed } from "../../harness/owner";
import type { Engineer, Scenario } from "./engineer";

export const nodes: readonly string[] = ["gpu-0", "home-cp-0", "home-worker-0", "vps-0", "vps-1"];

async function previewAndDraw(engineer: Engineer): Promise<void> {
  const { context } = engineer;
  const preview = await engineer.offline(`preview --stack ${stack}`, { variables: {} });
  requireEnd(context, preview, 0, "EUR a month");
  requireEnd(context, await engineer.offline(`render --stack ${stack}`), 0);
  const rendered = readdirSync(engineer.at("dist/render"), { recursive: true }).join("\n");
  context.check(
    "nodes without a rendered file",
    nodes.filter((name) => !rendered.includes(name)),
    [],
  );
  requireEnd(
    context,
    await engineer.offline(`map --stack ${stack} --offline --output map.html`),
    0,
  );
  const page = readFileSync(engineer.at("map.html"), "utf8");
  context.check(
    "not on the map",
    [...nodes, "notes"].filter((name) => !page.includes(name)),
    [],
  );
  context.check("a link to the pack exists", existsSync(engineer.at("policies")), false);
}

async function exceedBudget(engineer: Engineer): Promise<void> {
  const { context } = engineer;
  await engineer.selectStack();
  const undo = engineer.edit("settings.ts", { '"cpx31"': '"cpx41"' });
  const inCode = await engineer.offline("preview");
  const inFile = await engineer.offline("preview", { cwd: engineer.writeTwin() });
  undo();
  checkEnd(context, inCode, 1, "budget");
  checkEnd(context, inFile, 1, "budget");
  const amountsIn = ({ output }: Typed): unknown => output.match(/[\d.]+ EUR/g);
  context.check("the amounts of the stack file", amountsIn(inFile), amountsIn(inCode) ?? "some");
}

async function runLab(engineer: Engineer): Promise<void> {
  const { context } = engineer;
  await engineer.selectStack();
  requireEnd(context, await engineer.offline("lab"), 0, "Nodes: 5 of 5 are ready");
  checkEnd(context, await engineer.offline("status --stack lab"), 0, "notes");
  requireEnd(context, await engineer.offline("lab down"), 0);
}

export const offlineScenarios: readonly Scenario[] = [
  [
    "offline: preview",
    "'preview', 'render' and 'map' work before the stack exists",
    previewAndDraw,
  ],
  ["offline: refusal", "the pack refuses the same in code and in a stack file", exceedBudget],
  ["offline: lab", "the lab deploys the program with its addresses unchanged", runLab],
];
