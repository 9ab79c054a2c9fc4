import type { CheckResult } from "../../../../cli/health/checks/runChecks";
import { listEtcdMembers } from "../../../../components/talosNode/gate/etcdMembers";
import { clientsOf, type Context, eventually } from "../talosCluster/checks";
import type { TalosContainer } from "../talosCluster/node";
import { brokenPairs } from "./overlay";

/** @returns the exit code of `hybrid verify`, and a line for each finding */
async function verify(
  context: Context,
  checks: readonly string[],
): Promise<[number, readonly string[]]> {
  const args = ["verify", "--json", ...checks.flatMap((name) => ["--only", name])];
  const { code, stdout, output } = await context.stage.owner.hybrid(args);
  if (!stdout.includes('"findings"')) return [code, [output]];
  const { findings } = JSON.parse(stdout) as { readonly findings: readonly CheckResult[] };
  const lines = findings.map(
    ({ outcome, check, subject, seen, fix = "" }) =>
      `${outcome} ${check} ${subject} ${seen}. ${fix}`,
  );
  return [code, lines];
}

/** Repeats these checks of `hybrid verify` until they pass. @returns their findings */
export async function expectVerified(
  context: Context,
  ...checks: string[]
): Promise<readonly string[]> {
  let passed: readonly string[] = [];
  await context.eventually(`verify passes ${checks.join(", ")}`, 0, async () => {
    const [code, lines] = await verify(context, checks);
    passed = lines;
    return code === 0 ? code : lines;
  });
  return passed;
}

/** The whole `hybrid verify` fails at once, and names these nodes with the cause. @returns its findings */
export async function expectNamed(
  context: Context,
  nodes: readonly TalosContainer[],
  cause: string,
): Promise<readonly string[]> {
  const [code, lines] = await context.step("hybrid verify", () => verify(context, []));
  context.measure("its findings", `\n    ${lines.join("\n    ")}`);
  context.check("its exit code", code, 1);
  context.check("it waits for no later check", lines.at(-1)?.includes("and later checks"), true);
  for (const { name } of nodes) {
    const line = lines.find((one) => one.startsWith(`problem kubespan ${name} is not reachable`));
    context.check(`${name}: ${cause}`, line?.includes(cause), true);
  }
  return lines;
}

export const expectMesh = (
  context: Context,
  nodes: readonly TalosContainer[] = context.stage.nodes,
): Promise<void> =>
  context.eventually("pod networks that do not reach each other", [], () => brokenPairs(nodes));

/** Waits until these are the control planes whose etcd has a quorum. */
export async function expectQuorumOn(context: Context, names: readonly string[]): Promise<void> {
  const { controlPlanes } = context.stage;
  const { talos } = await clientsOf(context.stage);
  await eventually(context, "etcd has a quorum on", names, async () => {
    const results = await Promise.all(
      controlPlanes.map(({ address }) => listEtcdMembers(address, talos)),
    );
    return controlPlanes
      .filter((_, index) => results[index]?.kind === "members")
      .map(({ name }) => name);
  });
}
