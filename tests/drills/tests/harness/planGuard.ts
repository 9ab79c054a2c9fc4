import { root } from "../../../../base/root";
import { guard, refusals } from "../../../support/planGuard";
import { drillStackFile, type Stage } from "../../grounds/cluster/stage";

const withType = (stackFile: string, node: string, type: string): string =>
  stackFile.replace(new RegExp(`(name: ${node}[^]*?serverType: )cpx31`), `$1${type}`);

/** The first VPS names an older order. The lab creates it, so it holds no price that a plan could lose. */
export const stackFileWithOlderOrder = withType(
  drillStackFile(root),
  "lab-vps-cp-0",
  'cpx31\n      orderedOn: "2026-01-03"',
);

interface Plan {
  readonly what: string;
  readonly change?: (stackFile: string) => string;
  readonly replaced?: readonly string[];
  readonly refusals: readonly string[];
  readonly says?: string;
}

/** Changes of the whole program, and what the plan guard says of each. */
const plans: readonly Plan[] = [
  {
    what: "the memory of a VM changes",
    change: (stackFile) => stackFile.replace("memoryMiB: 8192", "memoryMiB: 10240"),
    refusals: [],
    says: "- update `lab-pve-cp-0`",
  },
  {
    what: "the type of a control plane changes, with a gate",
    change: (stackFile) => withType(stackFile, "lab-vps-cp-1", "ccx23"),
    refusals: [],
    says: "(3 voters): a change of serverType; one at a time, and a gate waits",
  },
  {
    what: "two control planes are replaced",
    replaced: ["lab-vps-cp-0", "lab-vps-cp-1"],
    refusals: [
      "several-control-planes lab-vps-cp-0",
      "several-control-planes lab-vps-cp-1",
      "protected lab-vps-cp-0",
      "protected lab-vps-cp-1",
    ],
  },
];

/** Checks plans of the whole program with the plan guard. It removes every protection. */
export function testPlanGuard(stage: () => Stage): void {
  test.each(plans)(
    "the plan guard judges that $what",
    async ({ change = String, replaced = [], refusals: expected, says = "" }) => {
      const { lab, stackFile } = stage();
      await stage().cluster();
      await lab.pulumi(["state", "unprotect", "--all", "--yes"]);
      const { output: urns } = await lab.pulumi(["stack", "--show-urns"]);
      const replacements = replaced.flatMap((node) => [
        "--replace",
        new RegExp(`urn:\\S*:Server::${node}\\b`).exec(urns)?.[0] ?? "",
      ]);
      lab.configure(change(stackFile));
      const preview = ["preview", "--json", "--show-sames", ...replacements];
      const judged = await guard((await lab.pulumi(preview)).output);
      expect(refusals(judged)).toEqual(expected);
      expect(judged).toMatchObject({ code: expected.length === 0 ? 0 : 1, stderr: "" });
      expect(judged.stdout).toContain(says);
    },
  );
}
