import { sum } from "../../../config/base/sum";
import type { ClassPlace } from "../../read/programClaims";
import { attachable, moveHome } from "../../read/volumes/attachable";
import { earlierVolumes } from "../../read/volumes/earlierVolumes";
import { programVolumes, type Volumes } from "../../read/volumes/programVolumes";
import { currentStack } from "../../engine/currentStack";
import { contentRule } from "../../engine/contentRule";
import { collectUnknowns, unchecked } from "../../engine/unknown";

const limit = (standard: number, description: string) =>
  ({ type: "integer", minimum: 0, default: standard, description }) as const;

const anyNumber = 1_000_000;

const places = ["vps", "home", "node"] as const;
const subjects: Readonly<Record<ClassPlace, string>> = {
  vps: "volumes of site vps",
  home: "volumes of site home",
  node: "local volumes of a node",
};

function sumOf(some: readonly Volumes[]): { readonly volumes: number; readonly size: number } {
  // Members never share a node, so a node has one replica of each claim.
  const countOf = ({ place, count }: Volumes): number => (place === "node" ? 1 : count);
  return {
    volumes: sum(some.map(countOf)),
    size: sum(some.map((one) => countOf(one) * (one.gib ?? 0))),
  };
}

/** A server takes 16 volumes, a VM 24, and a local disk has a fixed size. */
export const claimsPerSiteAreBounded = contentRule(
  {
    name: "claims-per-site-are-bounded",
    description: "All claims together fit the volumes and the disks of their place.",
    severity: "high",
    remediationSteps: "request smaller or fewer volumes.",
    thresholds: {
      vpsVolumes: limit(
        anyNumber,
        "Volumes of Hetzner's classes. By default, only `hetzner-volumes-are-capped` counts them.",
      ),
      vpsGib: limit(30, "What they ask for together, in GiB."),
      homeVolumes: limit(24, "Volumes of Proxmox' classes and of `machine-volumes`."),
      homeGib: limit(2_000, "What they ask for together, in GiB."),
      nodeVolumes: limit(12, "Local volumes on one node, a replica of each claim."),
      nodeGib: limit(40, "What they ask for together, in GiB: the smallest local disk."),
    },
  },
  ({ inputs }, settings, report) => {
    const { counted, doubts, requireAll } = programVolumes(inputs, currentStack().statedVolumes);
    const check = (place: ClassPlace): void => {
      const [mostVolumes, mostGib] = [settings[`${place}Volumes`], settings[`${place}Gib`]];
      const exceeds = (some: readonly Volumes[]): boolean =>
        sumOf(some).volumes > mostVolumes || sumOf(some).size > mostGib;
      const own = counted.filter((one) => one.place === place);
      if (!exceeds(own)) return;
      const { volumes, size } = sumOf(own);
      // A higher limit would only leave pods pending.
      const most =
        place === "node" || volumes <= mostVolumes ? Infinity : attachable(inputs, place);
      const fix = `request fewer volumes, or add a worker to the site: its nodes attach ${most}.`;
      const isCounted = mostVolumes !== anyNumber;
      const allowedBy = {
        ...(isCounted && { [`${place}Volumes`]: Math.max(volumes, mostVolumes) }),
        [`${place}Gib`]: Math.max(Math.ceil(size), mostGib),
      };
      const least = doubts.length > 0 ? "at least " : "";
      const firstFix = place === "vps" ? moveHome(inputs) : "";
      report({
        subject: subjects[place],
        actual: `are ${least}${volumes} with ${size} GiB in all`,
        expected: `at most ${isCounted ? `${mostVolumes} with ` : ""}${mostGib} GiB`,
        earlierVolumes: earlierVolumes(own, "sites", exceeds),
        ...(volumes > most
          ? { fix: firstFix + fix }
          : { fix: `${firstFix}request smaller or fewer volumes.`, allowedBy }),
      });
    };
    const unsized = counted.filter(({ gib, place }) => gib === undefined && place !== "elsewhere");
    collectUnknowns([
      requireAll,
      ...places.map((place) => () => {
        check(place);
      }),
      ...unsized.map(({ subject }) => () => {
        throw unchecked([`the size of ${subject} can't be known`]);
      }),
    ]);
  },
);
