import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { run } from "../../../cli/commands/map/run";
import { stackCluster } from "../../../cli/commands/map/stackCluster";
import { exampleText } from "../../support/examples";
import { fakeContext } from "../../support/runHybrid";

jest.mock("../../../cli/commands/map/stackCluster", () => ({ stackCluster: jest.fn() }));

let directory: string;
const inProject = (file: string): string => path.join(directory, file);
const map = (options: object = {}): Promise<number> =>
  run({
    ...fakeContext({ directory, stack: "mine" }),
    args: [],
    options: { output: undefined, offline: false, kubeconfig: undefined, ...options },
  });
const page = (): string => readFileSync(inProject("dist/map/mine.html"), "utf8");

beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-map-"));
  writeFileSync(inProject("Pulumi.mine.yaml"), exampleText("one-vm"));
  jest.mocked(stackCluster).mockReset().mockRejectedValue(new Error("no response"));
  for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockImplementation();
  jest.spyOn(process.stderr, "write").mockReturnValue(true);
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

it("asks no backend about a stack that was never created", async () => {
  expect(await map()).toBe(0);
  expect(page()).toContain("estimated placement");
  expect(console.log).toHaveBeenCalledWith(inProject("dist/map/mine.html"));
  expect(stackCluster).not.toHaveBeenCalled();
});

it("warns and draws the stack file if the cluster cannot be read, and skips it with --offline", async () => {
  writeFileSync(inProject("Pulumi.mine.yaml"), `${exampleText("one-vm")}encryptionsalt: v1:a\n`);
  await map({ offline: true });
  expect(page()).not.toContain("could not be read");
  await map();
  expect(page()).toContain("could not be read");
  expect(console.warn).toHaveBeenCalledWith(expect.stringContaining("no response"));
});

it.each([
  [{ output: "Pulumi.mine.yaml" }, "--output: expected a file name that ends in .html"],
  [{ output: "Pulumi.mine.yaml/a.html" }, "cannot be written"],
  [{ kubeconfig: "/no/such/kubeconfig" }, "no such file"],
  [{ kubeconfig: "a", offline: true }, "--offline: excludes --kubeconfig"],
])("refuses %j", async (options, message) => {
  await expect(map(options)).rejects.toThrow(message);
  expect(existsSync(inProject("dist"))).toBe(false);
});
