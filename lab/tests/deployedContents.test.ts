import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { EngineProject, root } from "../../tests/support/engine";

/* An edit of a file changes the objects of a deployed resource, and none of its inputs. The engine, Helm and kubectl are real. */

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-test-"));
const at = (name: string): string => JSON.stringify(path.join(directory, name));

function write(name: string, text: string): void {
  mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
  writeFileSync(path.join(directory, name), text);
}

/** Authentik with a volume. */
const objects = (name: string, site: string, size: string): string => `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: ${name} }
spec: { storageClassName: hcloud-volumes, accessModes: [ReadWriteOnce], resources: { requests: { storage: "${size}" } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  template:
    spec:
      nodeSelector: { hybrid.cluster/site: "${site}" }
      containers: [{ name: main, image: "ghcr.io/goauthentik/server:2026.8.0", args: [server] }]
`;

function writeFiles(site: string, size: string): void {
  write("store/values.yaml", JSON.stringify({ site, size }));
  write("overlay/all.yaml", objects("of-directory", site, size));
  write("file.yaml", objects("of-file", site, size));
}

const project = EngineProject.ofSources({
  "index.ts": `import * as k8s from "@pulumi/kubernetes";
import { transformKubernetesResources } from "./components/shared/kubernetes/transformations";
transformKubernetesResources();
new k8s.helm.v3.Release("store", { name: "store", namespace: "default", chart: ${at("store")}, version: "1.0.0" });
new k8s.kustomize.v2.Directory("overlay", { directory: ${at("overlay")} });
new k8s.yaml.v2.ConfigFile("file", { file: ${at("file.yaml")} });`,
});
const pack = ["--stack", "test", "--policy-pack", path.join(root, "policies")];

beforeAll(async () => {
  write("store/Chart.yaml", "{ apiVersion: v2, name: store, version: 1.0.0 }");
  write(
    "store/templates/all.yaml",
    objects("of-chart", "{{ .Values.site }}", "{{ .Values.size }}"),
  );
  write("overlay/kustomization.yaml", "resources: [all.yaml]");
  writeFiles("vps", "10Gi");
  await project.pulumi(["stack", "init", "test"]);
  const { code, stdout, stderr } = await project.pulumi(["up", "--yes", ...pack]);
  expect(code === 0 ? "" : stdout + stderr).toBe("");
  writeFiles("home", "500Gi");
});
afterAll(() => {
  project.dispose();
  rmSync(directory, { recursive: true });
});

it("a preview refuses the new volumes and the new site of a chart, a directory and a file", async () => {
  const { code, stdout } = await project.pulumi(["preview", ...pack]);

  expect(stdout).toMatch(/\[mandatory\].*\n.*\n\s*volumes of site vps: are 3 with 1500 GiB/);
  for (const name of ["of-chart", "of-directory", "of-file"])
    expect(stdout).toMatch(
      RegExp(`\\[mandatory\\].*\\n.*\\n\\s*Deployment 'default/${name}': may run on`),
    );
  expect(code).not.toBe(0);
});

// The simulated provider registers no objects of a directory or a file.
it("an update without a preview fails for the chart", async () => {
  const { code, stdout } = await project.pulumi(["up", "--yes", "--skip-preview", ...pack]);

  expect(stdout).toMatch(/\[mandatory\].*\n.*\n\s*monthly cost of storage: is at least 28\.60 EUR/);
  expect(code).not.toBe(0);
});
