import { pulumiOf } from "../../../../tests/cli/doctor/deployed";
import {
  closeFakes,
  FakeCluster,
  fakeProject,
  fakeStackFile,
} from "../../../../tests/support/fakeCluster";
import { runHybrid } from "../../../../tests/support/runHybrid";

afterEach(closeFakes);

it.each([
  ["the state lacks it", "other", /ok +postgres +postgres +not deployed yet/],
  ["the state has it", "postgres", /unknown +postgres +disk of postgres +namespaces/],
])("the doctor reports a cluster that Kubernetes lacks, if %s", async (_, name, expected) => {
  const inputs = { kind: "Cluster", metadata: { namespace: "databases", name } };
  const deployed = { urn: "urn", type: "kubernetes:postgresql.cnpg.io/v1:Cluster", inputs };
  const apps = [
    { name: "wiki", image: "ghcr.io/me/wiki:1.4.2", site: "vps", database: "postgres" },
  ];
  const { stdout } = await runHybrid("doctor --only postgres", {
    directory: fakeProject({ "Pulumi.main.yaml": fakeStackFile({ apps, postgres: {} }) }),
    programs: {
      pulumi: pulumiOf(await FakeCluster.start(), deployed),
      kubectl: () => ({ code: 1, stderr: 'namespaces "databases" not found' }),
    },
  });
  expect(stdout).toMatch(expected);
});
