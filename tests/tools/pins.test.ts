import { charts } from "../../catalog";
import { tags } from "../../catalog/images";
import { gatewayApiVersion } from "../../catalog/gatewayApi";
import { defaultVersions } from "../../catalog/images";
import { plugins } from "../../catalog/plugins";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { generatorContract, pluginLibrary } from "../../config/model/nodes/talosLibrary";
import { oldestEngine, oldestSafeEngine } from "../../base/pulumi/engineVersion";
import { isOlder } from "../../base/versions";
import { talosctlFor } from "../../catalog/talosVersions";
import { images as monitoringImages } from "../../platform/features/monitoring/images";
import { knativeOperator } from "../../platform/features/serverless/chart";
import { version as talosPlugin } from "../../sdks/talos/plugin";

const root = path.resolve(__dirname, "..", "..");
const text = (file: string): string => readFileSync(path.join(root, file), "utf8");
const required = (tool: string, module: string): string | undefined =>
  new RegExp(`${module.replaceAll(".", "\\.")} v([0-9.]+)`).exec(
    text(`tools/go/${tool}/go.mod`),
  )?.[1];
const dependency = (file: string, name: string): string | undefined =>
  (JSON.parse(text(file)) as { devDependencies: Record<string, string> }).devDependencies[name];

it("pins a safe Pulumi CLI, develops with an SDK that is as new, and accepts the oldest of both", () => {
  const cli = required("pulumi", "github.com/pulumi/pulumi/pkg/v3") ?? "0";
  expect(isOlder(cli, oldestSafeEngine)).toBe(false);
  expect(isOlder(dependency("package.json", "@pulumi/pulumi") ?? "0", cli)).toBe(false);
  expect(text("package.json")).toContain(`"@pulumi/pulumi": "^${oldestEngine}"`);
});

describe("a version that is pinned in two places is the same", () => {
  it.each(["kubernetes", "etcd", "talos-config"])(
    "for the libraries that %s shares with Pulumi",
    (tool) => {
      for (const module of ["google.golang.org/grpc", "golang.org/x/sys", "golang.org/x/net"]) {
        expect(required(tool, module)).toBe(required("pulumi", module));
      }
    },
  );

  it("for BuildKit in the template of tenants, and in its drill", () => {
    const version = required("buildkit", "github.com/moby/buildkit");
    expect(text("docs/pulumi/ci/gitlab-tenant.yml")).toContain(
      `moby/buildkit:v${version}-rootless`,
    );
  });

  it("for the talosctl that is built, and the format of machine configs", () => {
    expect(`v${required("talosctl", "github.com/siderolabs/talos") ?? ""}`).toBe(
      talosctlFor(generatorContract),
    );
  });

  it("for Talos, its plugin, and the comparison of their keys", () => {
    const comparedWith = talosctlFor(generatorContract);
    expect(pluginLibrary).toMatchObject({ plugin: talosPlugin, comparedWith });
  });

  it("for talosctl and talos-config, which the lab uses instead", () => {
    expect(required("talos-config", "github.com/siderolabs/talos/pkg/machinery")).toBe(
      required("talosctl", "github.com/siderolabs/talos"),
    );
  });

  it("for talosctl and the node of the drill", () => {
    const talos = "github.com/siderolabs/talos";
    expect(required("talos-node", talos)).toBe(required("talosctl", talos));
  });

  it("for the lab's Kubernetes and the default release", () => {
    expect(`v${required("kubernetes", "k8s.io/kubernetes")}`).toBe(defaultVersions.kubernetes);
  });

  it("for Knative's chart, and the programs of its drill", () => {
    // The module of the release 1.23.0 has the version 0.50.0.
    // The index of its repository has the prefix. Without it, Helm matches the version as a range.
    expect(knativeOperator.version).toMatch(/^v/);
    const [, minor] = knativeOperator.version.split(".").map(Number);
    for (const module of ["operator", "serving", "eventing"]) {
      expect(required("knative", `knative.dev/${module}`)).toMatch(`0.${Number(minor) + 27}.`);
    }
  });

  it("for the charts of Cilium and cert-manager, and the programs of their drill", () => {
    expect(required("cilium", "github.com/cilium/cilium")).toBe(charts.cilium.version);
    expect(`v${required("cilium", "github.com/cert-manager/cert-manager")}`).toBe(
      charts.certManager.version,
    );
  });

  it.each(["hcloud", "proxmoxve"] as const)(
    "for the plugin %s, and its build in drills",
    (name) => {
      expect(text(`tools/go/providers/${name}/main.go`)).toContain(
        `version = "${plugins[name].version}"`,
      );
    },
  );

  it("for the image of Sealed Secrets, and the programs of its drill", () => {
    expect(required("sealed-secrets", "github.com/bitnami/sealed-secrets")).toBe(
      tags.sealedSecrets,
    );
  });

  it("for the image of Prometheus, and the program of its drills", () => {
    // The module of the release 3.16.0 has the version 0.316.0.
    const [, minor = "", patch] = monitoringImages.prometheus.split(":v3")[1]?.split(".") ?? [];
    expect(required("prometheus", "github.com/prometheus/prometheus")).toBe(
      `0.3${minor.padStart(2, "0")}.${patch}`,
    );
  });

  it("for the CRDs of the Gateway API", () => {
    expect(required("gateway-api", "sigs.k8s.io/gateway-api")).toBe(gatewayApiVersion);
  });
});

// CI builds only some of the tools.
it.each(
  readdirSync(`${root}/tools/go`).filter((tool) => existsSync(`${root}/tools/go/${tool}/go.sum`)),
)("the Go module of %s has a checksum for each requirement", (tool) => {
  const [module, sums] = [text(`tools/go/${tool}/go.mod`), text(`tools/go/${tool}/go.sum`)];
  const requirements = (module.match(/^require (\([^)]*\)|.*)/gm) ?? []).join("\n");
  const missing = [...requirements.matchAll(/(\S+\.\S+) (v\d\S+)/g)].filter(
    ([line, name]) => !sums.includes(line) && !module.includes(`${name} =>`),
  );
  expect(missing.map(([line]) => line)).toEqual([]);
});
