import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { manifestsOf, notSimulatedLabel } from "../../kubernetes/chart";

const release = { name: "web", namespace: "web", version: "", values: { replicas: 3 } };

describe("a chart of the owner", () => {
  const chart = mkdtempSync(path.join(tmpdir(), "hybrid-chart-"));
  beforeAll(() => {
    mkdirSync(path.join(chart, "templates"));
    writeFileSync(path.join(chart, "Chart.yaml"), "apiVersion: v2\nname: web\nversion: 1.0.0\n");
  });
  afterAll(() => {
    rmSync(chart, { recursive: true });
  });
  const write = (replicas: string): void => {
    const manifest = `apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {replicas: ${replicas}}\n`;
    writeFileSync(path.join(chart, "templates", "web.yaml"), manifest);
  };

  it.each([
    ["is read as it is without templates", "2", 2],
    ["is rendered by Helm with the values of the release", "{{ .Values.replicas }}", 3],
  ])("%s", async (_, text, replicas) => {
    write(text);
    await expect(manifestsOf({ ...release, chart })).resolves.toMatchObject([
      { kind: "Deployment", metadata: { name: "web" }, spec: { replicas } },
    ]);
  });

  it("reports what Helm rejects in a directory", async () => {
    write("{{ .Values.replicas");
    await expect(manifestsOf({ ...release, chart })).rejects.toThrow(/web\.yaml.*bad character/);
  });
});

it("replaces a chart that cannot be downloaded by a note with the reason", async () => {
  // Nothing listens on the discard port of this address.
  const request = { ...release, chart: "web", repository: "http://127.0.0.9:9" };
  const [note] = await manifestsOf(request);
  expect(note).toMatchObject({
    kind: "ConfigMap",
    metadata: { namespace: "web", labels: { [notSimulatedLabel]: "true" } },
    data: { chart: "web" },
  });
  expect(JSON.stringify(note)).toContain("ECONNREFUSED");
});
