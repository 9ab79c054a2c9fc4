import { resourceType } from "../../../base/pulumi/resourceTypes";
import { gpuPodsRunOnGpuNodes } from "../../../policies/rules/placement/gpuPodsRunOnGpuNodes";
import { hostAccessIsAllowlisted } from "../../../policies/rules/pods/hostAccessIsAllowlisted";
import { privilegedNamespacesAreAllowlisted } from "../../../policies/rules/pods/privilegedNamespacesAreAllowlisted";
import { credentialsAreNotLiterals } from "../../../policies/rules/secrets/credentialsAreNotLiterals";
import { type Subject, violationsOf } from "../../support/violationsOf";
import { deployment, manifest } from "../subjects";

/** The violations of a resource of an application whose entry states these privileges. */
async function violations(
  rule: Parameters<typeof violationsOf>[0],
  stated: object,
  resource: Subject,
): Promise<readonly string[]> {
  const parent = { type: resourceType.app, name: "a", inputs: { app: "a", ...stated } };
  return (await violationsOf(rule, [parent, { ...resource, parent }])).violations;
}

const namespace = (name: string): Subject =>
  manifest("core/v1:Namespace", name, {
    metadata: { labels: { "pod-security.kubernetes.io/enforce": "privileged" } },
  });

it.each([
  [{ isPrivileged: true }, "a", 0],
  [{ isPrivileged: true }, "b", 1],
  [{}, "a", 1],
])("an application with %j and the privileged namespace %s", async (stated, name, count) => {
  const found = await violations(privilegedNamespacesAreAllowlisted, stated, namespace(name));
  expect(found).toHaveLength(count);
});

const devices = ["/dev/ttyUSB0"];
const privileged = (name: string) => ({
  containers: [{ name, securityContext: { privileged: true } }],
});
const mounting = (path: string) => ({ volumes: [{ hostPath: { path } }] });

it.each([
  [{ devices }, { ...privileged("a"), ...mounting("/dev/ttyUSB0") }, 0],
  [{ isPrivileged: true }, { ...privileged("a"), ...mounting("/dev/ttyUSB0") }, 2],
  [{ devices }, { ...privileged("b"), ...mounting("/var"), hostNetwork: true, hostPID: true }, 4],
])("an application with %j and the pod %j", async (stated, pod, count) => {
  expect(await violations(hostAccessIsAllowlisted, stated, deployment("a", pod))).toHaveLength(
    count,
  );
});

it.each([
  [{ csi: true }, 0],
  [{}, 1],
])("Vault with %j, its privileged namespace and its CSI provider", async (inputs, count) => {
  const parent = { type: "hybrid:secrets:Vault", name: "vault", inputs };
  for (const [rule, resource] of [
    [privilegedNamespacesAreAllowlisted, namespace("vault")],
    [hostAccessIsAllowlisted, deployment("openbao-csi-provider", mounting("/var/run"))],
  ] as const) {
    const found = await violationsOf(rule, [parent, { ...resource, parent }]);
    expect(found.violations).toHaveLength(count);
  }
});

it.each([
  [{ "nvidia.com/gpu": "true" }, 0],
  [{ "hybrid.cluster/site": "home" }, 1],
])("an application with the GPU on the nodes %j", async (nodeSelector, count) => {
  const pod = { runtimeClassName: "nvidia-a", nodeSelector, containers: [{ name: "a" }] };
  const found = await violations(gpuPodsRunOnGpuNodes, { gpu: true }, deployment("a", pod));
  expect(found).toHaveLength(count);
});

const fromSecret = { name: "A", valueFrom: { secretKeyRef: { name: "a", key: "a" } } };
const key = (value: string) => ({ name: "API_KEY", value });

it.each([
  [[fromSecret, key("sk-$(A)")], 0],
  [[fromSecret, { name: "B", value: "$(A)" }, key("$(B)")], 0],
  [[key("$(A)"), fromSecret], 1],
  [[fromSecret, key("$$(A)")], 1],
  [[fromSecret, { name: "B", value: "hunter2" }, key("$(B)")], 1],
])("a credential in the variables %j", async (env, count) => {
  const pod = deployment("a", { containers: [{ name: "a", env }] });
  expect(await violations(credentialsAreNotLiterals, {}, pod)).toHaveLength(count);
});
