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

async function finding(...more: readonly Subject[]): Promise<string> {
  const { violations } = await violationsOf(claimsPerSiteAreBounded, [
    ...nodes,
    ...claims,
    ...more,
  ]);
  expect(violations).toHaveLength(1);
  return violations.join("");
}

it("offers no limit above what the workers attach", async () => {
  const message = await finding();
  expect(message).toContain("add a worker to the site: its nodes attach 24.");
  expect(offeredIn(message)).toBeUndefined();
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
])("offers a higher limit with %s", async (_, subject) => {
  expect(offeredIn(await finding(subject))).toMatchObject({
    "claims-per-site-are-bounded": { homeVolumes: 25 },
  });
});
