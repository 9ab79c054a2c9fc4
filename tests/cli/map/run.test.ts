import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { closeFakes, FakeCluster, fakeProject, fakeStackFile } from "../../support/fakeCluster";
import { stateText } from "../../support/fakePulumi";
import { runHybrid } from "../../support/runHybrid";

let directory: string;
let fake: FakeCluster;
const map = (words = "", resources = fake.resources) =>
  runHybrid(`map --stack main ${words}`.trim(), {
    directory,
    programs: { pulumi: () => ({ stdout: stateText(resources) }) },
  });
const page = (): string => readFileSync(path.join(directory, "dist/map/main.html"), "utf8");

beforeEach(async () => {
  fake = await FakeCluster.start({ controlPlanes: ["talos-vps-cp-0", "talos-vps-cp-1"] });
  const other = await FakeCluster.start({ stack: "larger" });
  directory = fakeProject({
    "Pulumi.main.yaml": `${fakeStackFile()}secretsprovider: awskms://key\n`,
    own: fake.kubeconfig,
    other: other.kubeconfig,
  });
});
afterEach(closeFakes);

it("asks no backend about a stack that was never created", async () => {
  directory = fakeProject({ "Pulumi.main.yaml": fakeStackFile() });
  const { code, stdout, calls } = await map();
  expect([code, stdout, calls]).toEqual([0, `${directory}/dist/map/main.html\n`, []]);
  expect(page()).toContain("estimated placement");
});

it("draws the stack file, without a warning, before the first deployment", async () => {
  expect((await map("", [])).stderr).not.toContain("the map shows only");
  expect(page()).toContain("estimated placement");
});

it.each(["", "--kubeconfig own"])(
  "reads the cluster with a control plane down: %s",
  async (words) => {
    fake.down.add(0);
    expect((await map(words)).code).toBe(0);
    expect(fake.requests).toContain("GET /api/v1/pods");
    expect(page()).not.toContain("estimated placement");
  },
);

it("warns and draws the stack file if the cluster cannot be read, and skips it with --offline", async () => {
  fake.down.add(0).add(1);
  await map("--offline");
  expect(page()).not.toContain("could not be read");
  expect((await map()).stderr).toMatch(
    /warning: the map shows only the stack file: .*does not respond/,
  );
  expect(page()).toContain("could not be read");
});

it("does not pass the Talos of a new cluster off as that of an unread one", async () => {
  const note = "names the Talos of a new cluster";
  await map();
  expect(page()).not.toContain(note);
  await map("--offline");
  expect(page()).toContain(note);
});

it.each([
  ["--output Pulumi.main.yaml", "--output: expected a file name that ends in .html"],
  ["--offline --output Pulumi.main.yaml/a.html", "cannot be written"],
  ["--kubeconfig /no/such/kubeconfig", "no such file"],
  ["--kubeconfig other", "got that of the stack larger"],
  ["--kubeconfig a --offline", "--offline, --kubeconfig: exclude each other"],
])("refuses %s", async (words, message) => {
  const { code, stderr } = await map(words);
  expect(stderr).toContain(message);
  expect([code > 0, existsSync(path.join(directory, "dist"))]).toEqual([true, false]);
});
