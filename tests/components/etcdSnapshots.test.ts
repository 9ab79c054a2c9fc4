import * as pulumi from "@pulumi/pulumi";
import type * as k8s from "@pulumi/kubernetes";
import { snapshotStatement } from "../../components/hybridCluster/etcdSnapshots/snapshots";
import { machinePatch } from "../../components/talosNode/machineConfig/machine";
import type { Recorded } from "../support/record";
import { settings } from "../support/settings";
import { recipients, snapshotSettings, recordSnapshots } from "./etcd/recordedSnapshots";
import { opened } from "./dns/recordedDns";

const kindOf = ({ type }: Recorded): string => type.split(":").at(-1) ?? "";

let recording: readonly Recorded[] = [];
const ofKind = (kind: string): Recorded => {
  const found = recording.find((recorded) => kindOf(recorded) === kind && recorded.custom);
  if (found === undefined) throw new Error(`no ${kind}`);
  return found;
};
const pod = (): k8s.types.input.core.v1.PodSpec => {
  const spec = opened(ofKind("CronJob").inputs["spec"]) as {
    jobTemplate: { spec: { template: { spec: k8s.types.input.core.v1.PodSpec } } };
  };
  return spec.jobTemplate.spec.template.spec;
};
const containers = (): readonly k8s.types.input.core.v1.Container[] => [
  ...((pod().initContainers ?? []) as k8s.types.input.core.v1.Container[]),
  ...(pod().containers as k8s.types.input.core.v1.Container[]),
];

beforeAll(async () => {
  recording = await recordSnapshots(snapshotSettings);
});

describe("EtcdSnapshots", () => {
  it("creates nothing without settings, and reports that there are no backups", async () => {
    const resources = await recordSnapshots();
    expect(resources.filter(({ type }) => type.startsWith("kubernetes:"))).toEqual([]);
    expect(snapshotStatement(undefined)).toContain("etcd: NONE");
  });

  it("uses the role and namespace that the control planes allow", () => {
    const account = ofKind("ServiceAccount");
    expect(account.type).toBe("kubernetes:talos.dev/v1alpha1:ServiceAccount");
    const stack = settings();
    const [controlPlane] = stack.nodes.filter(({ role }) => role === "controlplane");
    if (controlPlane === undefined) throw new Error("no control plane");
    const { kubernetesTalosAPIAccess: access } = machinePatch(stack, controlPlane).machine.features;
    expect(account.inputs["spec"]).toEqual({ roles: access?.allowedRoles });
    const namespaces = [account.inputs["metadata"]].map(
      (metadata) => (metadata as { namespace: string }).namespace,
    );
    expect(namespaces).toEqual(access?.allowedKubernetesNamespaces);
  });

  it("sends no empty labels, which a refresh would report as a change", () => {
    const spec = opened(ofKind("CronJob").inputs["spec"]);
    expect(spec).toHaveProperty("jobTemplate.spec.template.metadata", {});
  });

  it("runs on a VPS control plane and reads its Talos API", () => {
    expect(pod().nodeSelector).toEqual({
      "hybrid.cluster/site": "vps",
      "node-role.kubernetes.io/control-plane": "",
    });
    const [save] = containers();
    expect(save?.image).toBe(`ghcr.io/siderolabs/talosctl:${settings().cluster.talosVersion}`);
    expect(save?.args).toEqual(
      expect.arrayContaining(["--nodes=$(NODE_ADDRESS)", "--endpoints=$(NODE_ADDRESS)"]),
    );
    expect(save?.env).toContainEqual({
      name: "NODE_ADDRESS",
      valueFrom: { fieldRef: { fieldPath: "status.hostIP" } },
    });
  });

  it("encrypts for each recipient, deletes the plain file, then renames the encrypted one", () => {
    const [, seal] = containers();
    const [, , script = ""] = (seal?.command ?? []) as readonly string[];
    for (const recipient of recipients) expect(script).toContain(`-r ${recipient}`);
    const steps = ["age --encrypt", "rm etcd.snapshot", "mv sealed.part"];
    const positions = steps.map((step) => script.indexOf(step));
    expect(positions).toEqual(positions.toSorted((a, b) => a - b));
    expect(positions[0]).toBeGreaterThan(0);
  });

  it("deletes expired snapshots only after the upload", () => {
    const [, , upload] = containers();
    const [, , script = ""] = (upload?.command ?? []) as readonly string[];
    expect(script).toContain("set -eu");
    expect(script.indexOf("rclone copy")).toBeLessThan(script.indexOf("rclone delete"));
    expect(script).toContain("--include '*.snapshot.age' --min-age 30d store:backups/etcd");
  });

  it("runs with memory limits, without privileges and without a Kubernetes token", () => {
    expect(containers()).toHaveLength(3);
    for (const container of containers()) {
      expect(container.resources).toHaveProperty("limits.memory");
      expect(container.securityContext).toEqual({
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ["ALL"] },
      });
    }
    expect(pod().automountServiceAccountToken).toBe(false);
    expect(pod().securityContext).toMatchObject({ runAsNonRoot: true });
    expect(ofKind("Namespace").inputs).toMatchObject({
      metadata: { labels: { "pod-security.kubernetes.io/enforce": "restricted" } },
    });
    expect(ofKind("NetworkPolicy").inputs["spec"]).toEqual({
      podSelector: {},
      policyTypes: ["Ingress"],
    });
  });

  it("has the bucket's credentials only in a Secret, marked as secret", () => {
    for (const recorded of recording) {
      const text = JSON.stringify(opened(recorded.inputs));
      expect(text.includes("confidential")).toBe(kindOf(recorded) === "Secret");
    }
    const data = ofKind("Secret").inputs["stringData"] as Readonly<Record<string, unknown>>;
    for (const value of [data, ...Object.values(data)]) {
      if (pulumi.runtime.isRpcSecret(value)) return;
    }
    throw new Error("the credentials are not marked as secret");
  });
});
