import type { CheckResult } from "../../../cli/health/checks/runChecks";
import { closeFakes, FakeCluster, fakeProject, fakeStackFile } from "../../support/fakeCluster";
import { type CommandResult, runHybrid } from "../../support/runHybrid";
import { prodNodes } from "../../support/settings";
import { pulumiOf } from "./deployed";

afterEach(closeFakes);

const controlPlanes = [prodNodes.vpsCp0.name, prodNodes.vpsCp1.name];
const backup = { bucket: "backups", endpoint: "https://127.0.0.1:1" };
const sites = { home: { proxmox: { endpoint: "https://127.0.0.1:1/" } } };

async function doctor(fake: FakeCluster, ...options: readonly string[]) {
  const result: CommandResult = await runHybrid(["doctor", "--json", ...options], {
    directory: fakeProject({
      "Pulumi.main.yaml": fakeStackFile({ backup, sites }),
    }),
    env: { HCLOUD_ENDPOINT: "http://127.0.0.1:1/v1" },
    programs: { pulumi: pulumiOf(fake) },
  });
  expect(result.stderr).toBe("");
  return { ...result, ...(JSON.parse(result.stdout) as { findings: readonly CheckResult[] }) };
}

const start = (): Promise<FakeCluster> => FakeCluster.start({ controlPlanes });

it("reads the state once for all checks, and asks the cluster while its first control plane is down", async () => {
  const fake = await start();
  fake.down.add(0);
  const { calls } = await doctor(fake);
  expect(calls.filter((call) => /^pulumi stack (export|output)/.test(call))).toHaveLength(1);
  expect(fake.requests).toContain("GET /api/v1/persistentvolumes");
  expect(fake.changes).toEqual([]);
});

it("reports no disks if the Kubernetes API does not respond", async () => {
  const fake = await start();
  fake.close();
  const { code, findings } = await doctor(fake, "--only", "volumes");
  expect(code).toBe(3);
  expect(findings).toMatchObject([{ outcome: "unknown", fix: "kubectl get persistentvolumes" }]);
});
