import { containers, type Site, type Workload } from "../../grounds/ownCode/workloads";
import { brokenRules, type Limits, limitsFor, maximumVpsGib } from "./model";

type Random = () => number;
type Shape = Omit<Workload, "name">;

export interface Program {
  readonly workloads: readonly Workload[];
  readonly limits: Limits;
}

const pick = <T>(random: Random, choices: readonly T[]): T =>
  choices[Math.floor(random() * choices.length)] as T;

/** Around the smallest volume of Hetzner, and around `maximumVpsGib` for one, two and three replicas. */
const sizes = [1, 6, 7, 10, 11, 20, 21, 50];
const sites: readonly Site[] = ["vps", "home"];

function anyShape(random: Random): Shape {
  const kind = pick(random, ["Deployment", "StatefulSet"] as const);
  return {
    kind,
    replicas: kind === "Deployment" ? 1 : pick(random, [1, 2, 3]),
    container: pick(random, [containers.unknown, ...Object.values(containers)]),
    podSite: pick(random, sites),
    volumeSite: pick(random, sites),
    gib: pick(random, sizes),
  };
}

type Condition = (shape: Shape) => boolean;

function shapeWith(random: Random, condition: Condition): Shape {
  for (;;) {
    const shape = anyShape(random);
    if (condition(shape)) return shape;
  }
}

const isSafe: Condition = (shape) => brokenRules(shape).length === 0;
const isOwnOnVps: Condition = ({ container, podSite, volumeSite }) =>
  container === containers.unknown && podSite === "vps" && volumeSite === "vps";

/** Each seed has one workload for each condition. */
const safeCases: readonly Condition[] = [
  (shape) => isOwnOnVps(shape) && shape.gib * shape.replicas === maximumVpsGib,
  (shape) => isSafe(shape) && shape.container === containers.authentik,
  (shape) => isSafe(shape) && shape.container === containers.gitea,
];
const violatingCases: readonly Condition[] = [
  ({ kind, podSite, volumeSite }) => kind === "Deployment" && podSite !== volumeSite,
  ({ kind, podSite, volumeSite }) => kind === "StatefulSet" && podSite !== volumeSite,
  ({ container, podSite }) => container === containers.authentik && podSite === "home",
  ({ container, podSite }) => container === containers.gitea && podSite === "vps",
  (shape) => isOwnOnVps(shape) && !isSafe(shape) && shape.kind === "Deployment",
  // Only its replicas together have too much data.
  (shape) => isOwnOnVps(shape) && !isSafe(shape) && shape.gib <= maximumVpsGib,
];
const freeCases: readonly Condition[] = Array.from({ length: 3 }, () => () => true);

const workloadsFor = (random: Random, cases: readonly Condition[]): readonly Workload[] =>
  cases.map((condition, index) => ({ name: `load${index}`, ...shapeWith(random, condition) }));

/** Safe and violating workloads. Together, they exceed each limit by the smallest step. */
export function mixedProgram(random: Random): Program {
  const workloads = workloadsFor(random, [...safeCases, ...violatingCases, ...freeCases]);
  const { volumes, gib, euros } = limitsFor(workloads);
  return { workloads, limits: { volumes: volumes - 1, gib: gib - 1, euros: euros - 0.02 } };
}

/** A Deployment and a StatefulSet, with at most two volumes at each site. */
export function safeWorkloads(random: Random): readonly Workload[] {
  const first = pick(random, sites);
  const isSmall: Condition = (shape) => isSafe(shape) && shape.replicas <= 2;
  return workloadsFor(random, [
    (shape) => isSmall(shape) && shape.kind === "Deployment" && shape.podSite === first,
    (shape) => isSmall(shape) && shape.kind === "StatefulSet" && shape.podSite !== first,
  ]);
}
