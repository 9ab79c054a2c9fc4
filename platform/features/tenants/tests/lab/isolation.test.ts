import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { problemsOf, runDrill } from "../../../../../tests/drills/harness/drill";
import { describeWithControlPlane } from "../../../../../lab/tests/supervisor/testLab";
import { isolation } from "../../../../../tests/drills/features/tenants/isolation";
import { Stage } from "../../../../../tests/drills/features/tenants/stage";

describeWithControlPlane("a tenant on a real API server", () => {
  let stage: Stage;
  beforeAll(() => {
    stage = new Stage(mkdtempSync(path.join(tmpdir(), "lab-")));
    return stage.start();
  });
  afterAll(async () => {
    await stage.stop();
    rmSync(stage.directory, { recursive: true, force: true });
  });

  it("deploys a web service, and finds no way out of its namespace", async () => {
    expect(problemsOf(await runDrill(isolation, stage))).toEqual([]);
  });
});
