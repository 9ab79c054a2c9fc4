import { sum } from "../../../base/sum";
import { attachmentLimit } from "../../../config/model/storage/volumeAttachments";
import type { ClassPlace } from "../../read/programClaims";
import { attachable, moreAttachments, moveHome } from "../../read/volumes/attachable";
import { hetznerUse } from "../../read/volumes/coverage";
import {
  programVolumes,
  type ProgramVolumes,
  type Volumes,
} from "../../read/volumes/programVolumes";
import { contentRule } from "../../engine/contentRule";
import { collectUnknowns, unchecked } from "../../engine/unknown";
import type { Program, Report } from "../../engine/rule";

const limit = (standard: number, description: string) =>
  ({ type: "integer", minimum: 0, default: standard, description }) as const;

const anyNumber = 1_000_000;

const places = ["vps", "home", "node"] as const;
const subjects: Readonly<Record<ClassPlace, string>> = {
  vps: "volumes of site vps",
  home: "volumes of site home",
  node: "local volumes of a node",
};

/** A number of volumes, and their size together. */
interface Usage {
  readonly volumes: number;
  readonly gib: number;
}

function usageOf(claims: readonly Volumes[]): Usage {
  // Members never share a node, so a node has one replica of each claim.
  const countOf = ({ place, count }: Volumes): number => (place === "node" ? 1 : count);
  return {
    volumes: sum(claims.map(countOf)),
    gib: sum(claims.map((claim) => countOf(claim) * (claim.gib ?? 0))),
  };
}

/** `isOpen`: the cluster can get more than that. */
function usageAt(
  place: ClassPlace,
  volumes: ProgramVolumes,
  { inputs }: Program,
): Usage & { readonly isOpen: boolean } {
  const hasDoubts = volumes.doubts.length > 0;
  if (place !== "vps") {
    const claims = volumes.counted.filter((claim) => claim.place === place);
    return { ...usageOf(claims), isOpen: hasDoubts };
  }
  const { allowances, claims, isEnforced } = hetznerUse(inputs, volumes);
  const uncovered = usageOf(claims);
  return {
    volumes: uncovered.volumes + sum(allowances.map(({ count }) => count)),
    gib: uncovered.gib + sum(allowances.map(({ totalGiB }) => totalGiB)),
    isOpen: hasDoubts && !isEnforced,
  };
}

const exceeds = (usage: Usage, limits: Usage): boolean =>
  usage.volumes > limits.volumes || usage.gib > limits.gib;

const shownLimits = ({ volumes, gib }: Usage): string =>
  volumes === anyNumber ? `at most ${gib} GiB` : `at most ${volumes} with ${gib} GiB`;

/** The settings of this rule that allow a usage. */
function raisedLimits(place: ClassPlace, usage: Usage, limits: Usage): Record<string, number> {
  const raised: Record<string, number> = {};
  if (limits.volumes !== anyNumber)
    raised[`${place}Volumes`] = Math.max(usage.volumes, limits.volumes);
  raised[`${place}Gib`] = Math.max(Math.ceil(usage.gib), limits.gib);
  return raised;
}

function fixFor(place: ClassPlace, usage: Usage, limits: Usage, { inputs }: Program): string {
  const hasTooMany = place !== "node" && usage.volumes > limits.volumes;
  const attachments = hasTooMany ? attachable(inputs, place) : Infinity;
  const firstFix = place === "vps" ? moveHome(inputs) : "";
  if (usage.volumes > attachments) return firstFix + moreAttachments(attachments);
  return `${firstFix}request smaller or fewer volumes.`;
}

/** Without a setting, home takes as many volumes as its nodes attach, and at least those of one VM. */
function limitsAt(place: ClassPlace, settings: Usage, usage: Usage, { inputs }: Program): Usage {
  const ofOneVm = attachmentLimit("home");
  const followsNodes = place === "home" && settings.volumes === anyNumber;
  if (!followsNodes || usage.volumes <= ofOneVm) return settings;
  const attachments = Math.max(ofOneVm, attachable(inputs, "home"));
  return usage.volumes > attachments ? { ...settings, volumes: attachments } : settings;
}

function checkPlace(
  place: ClassPlace,
  settings: Usage,
  volumes: ProgramVolumes,
  program: Program,
  report: Report,
): void {
  const usage = usageAt(place, volumes, program);
  const limits = limitsAt(place, settings, usage, program);
  if (!exceeds(usage, limits)) return;
  const atLeast = usage.isOpen ? "at least " : "";
  report({
    subject: subjects[place],
    actual: `are ${atLeast}${usage.volumes} with ${usage.gib} GiB in all`,
    expected: shownLimits(limits),
    fix: fixFor(place, usage, limits, program),
    allowedBy: raisedLimits(place, usage, limits),
  });
}

/** A server takes 16 volumes, a VM 24, and a local disk has a fixed size. */
export const claimsPerSiteAreBounded = contentRule(
  {
    name: "claims-per-site-are-bounded",
    description:
      "The number and the total size of the volumes stay within the limits for Hetzner, for home, and for a node's local disk.",
    severity: "high",
    noAdmissionPolicy: "It adds up all volumes.",
    remediationSteps: "request smaller or fewer volumes.",
    thresholds: {
      vpsVolumes: limit(
        anyNumber,
        "Volumes of Hetzner's classes. By default, only `hetzner-volumes-are-capped` counts them.",
      ),
      vpsGib: limit(30, "The size of all allowances together, in GiB."),
      homeVolumes: limit(
        anyNumber,
        "Volumes of Proxmox' classes and of `machine-volumes`. By default, as many as the nodes at home attach.",
      ),
      homeGib: limit(2_000, "What they ask for together, in GiB."),
      nodeVolumes: limit(12, "Local volumes on one node, a replica of each claim."),
      nodeGib: limit(40, "What they ask for together, in GiB: the smallest local disk."),
    },
  },
  (program, settings, report) => {
    const volumes = programVolumes(program.inputs);
    const unsized = volumes.counted.filter(
      ({ gib, place }) => gib === undefined && place !== "elsewhere",
    );
    collectUnknowns([
      volumes.requireAll,
      ...places.map((place) => () => {
        const limits = { volumes: settings[`${place}Volumes`], gib: settings[`${place}Gib`] };
        checkPlace(place, limits, volumes, program, report);
      }),
      ...unsized.map(({ subject }) => () => {
        throw unchecked([`the size of ${subject} can't be known`]);
      }),
    ]);
  },
);
