import { claimsPerSiteAreBounded } from "../../../policies/rules/storage/claimsPerSiteAreBounded";
import { type Subject, violationsOf } from "../../support/violationsOf";
import { offeredIn } from "../permissions";
import {
  claim,
  claimSpec,
  cluster,
  configuration,
  deployment,
  inList,
  mounting,
  node,
  requiring,
} from "../subjects";

const worker = (name: string): Subject => node(name, { site: "home", role: "worker" });
const taint = { key: "nvidia.com/gpu", effect: "NoSchedule" };
const tainted = { machine: { kubelet: { extraConfig: { registerWithTaints: [taint] } } } };
const nodes = [
  cluster,
  worker("worker"),
  worker("gpu"),
  configuration("gpu", [JSON.stringify(tainted)]),
];
const claims = Array.from({ length: 25 }, (_, index) =>
  claim(`c${index}`, claimSpec("proxmox", "1Gi")),
);

async function findings(more: readonly Subject[], settings = {}): Promise<readonly string[]> {
  const program = [...nodes, ...claims, ...more];
  return (await violationsOf(claimsPerSiteAreBounded, program, settings)).violations;
}

it("refuses more volumes than the workers attach, and warns that a higher limit leaves pods pending", async () => {
  const [message = ""] = await findings([]);
  expect(message).toContain("add a worker to the site: its nodes attach 24.");
  expect(message).toContain("With a higher limit alone, further pods stay pending.");
  expect(offeredIn(message)).toMatchObject({ "claims-per-site-are-bounded": { homeVolumes: 25 } });
});

it.each([
  ["a second worker", worker("second")],
  [
    "one volume on the GPU node",
    deployment("model", {
      ...mounting("c0"),
      affinity: requiring(inList("kubernetes.io/hostname", "gpu")),
    }),
  ],
])("accepts them with %s, unless the settings have a lower limit", async (_, subject) => {
  expect(await findings([subject])).toEqual([]);
  const [message = ""] = await findings([subject], { homeVolumes: 24 });
  expect(message).not.toContain("pending");
  expect(offeredIn(message)).toMatchObject({
    "claims-per-site-are-bounded": { homeVolumes: 25 },
  });
});
