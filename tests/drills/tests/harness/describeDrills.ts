import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../../../base/root";
import { problemsOf, runDrill } from "../../harness/drill";
import { drillsNamed } from "../../harness/registry";
import { Stage } from "../../grounds/cluster/stage";
import { describeWithKubectl } from "../../../../lab/tests/kubernetes/liveCluster";

export const labDirectory = (): string => mkdtempSync(path.join(tmpdir(), "hybrid-drill-"));

/** Runs drills on one lab, because its deployment takes longer than most of them. */
export function describeDrills(
  title: string,
  names: readonly string[],
  { stackFile, more }: { stackFile?: string; more?: (stage: () => Stage) => void } = {},
): void {
  describeWithKubectl(title, () => {
    let stage: Stage;
    beforeAll(async () => {
      const directory = labDirectory();
      stage = await Stage.open({
        root,
        directory,
        ...(stackFile !== undefined && { stackFile }),
      });
    });
    afterAll(() => stage.close());
    test.each(names.flatMap(drillsNamed))("make drill NAME=$name", async (drill) => {
      expect(problemsOf(await runDrill(drill, stage))).toEqual([]);
    });
    more?.(() => stage);
  });
}
