import type { ResourceValidationArgs } from "@pulumi/policy";
import { instanceTypeKey, instanceTypes } from "../../../config/model/nodes/labels";
import { sum } from "../../../config/base/sum";
import { attachmentLimit, attachmentsLabel } from "../../../config/model/storage/volumeAttachments";
import { eligibleNodes, programNodes, toleratedNodes } from "../../read/placement";
import { type ClassPlace, eachMount, requestedClass } from "../../read/programClaims";
import { storageClassesOf } from "../../read/volumes/classes";
import { earlierVolumes } from "../../read/volumes/earlierVolumes";
import { programVolumes, type Volumes } from "../../read/volumes/programVolumes";
import { currentStack } from "../../engine/currentStack";
import { programRule } from "../../engine/rule";
import { collectUnknowns, unchecked } from "../../engine/unknown";

const limit = (standard: number, description: string) =>
  ({ type: "integer", minimum: 0, default: standard, description }) as const;

const places = ["vps", "home", "node"] as const;
const subjects: Readonly<Record<ClassPlace, string>> = {
  vps: "volumes of site vps",
  home: "volumes of site home",
  node: "local volumes of a node",
};

/** Volumes that the nodes of a site can attach. A node with a taint counts with the volumes that need it. */
function attachable(inputs: readonly ResourceValidationArgs[], site: "vps" | "home"): number {
  const nodes = programNodes(inputs).filter((node) => node.site === site);
  const open = toleratedNodes({}, nodes);
  // The volumes of an existing machine are directories.
  if (open.some(({ labels }) => labels[instanceTypeKey] === instanceTypes.nobody)) return Infinity;
  let count = open.reduce(
    (sum, { labels }) => sum + attachmentLimit(site, labels[attachmentsLabel]),
    0,
  );
  if (open.length === nodes.length) return count;
  const classes = storageClassesOf(inputs);
  eachMount(inputs, ({ podSpec }, _claim, spec) => {
    const isOfSite =
      classes.places.get(requestedClass(spec) ?? classes.defaultClass ?? "") === site;
    if (isOfSite && eligibleNodes(podSpec, open).length === 0) count += 1;
  });
  return count;
}

function sumOf(some: readonly Volumes[]): { readonly volumes: number; readonly size: number } {
  // Members never share a node, so a node has one replica of each claim.
  const countOf = ({ place, count }: Volumes): number => (place === "node" ? 1 : count);
  return {
    volumes: sum(some.map(countOf)),
    size: sum(some.map((one) => countOf(one) * (one.gib ?? 0))),
  };
}

/** A server takes 16 volumes, a VM 24, and a local disk has a fixed size. */
export const claimsPerSiteAreBounded = programRule(
  {
    name: "claims-per-site-are-bounded",
    description: "All claims together fit the volumes and the disks of their place.",
    severity: "high",
    remediationSteps: "request smaller or fewer volumes.",
    thresholds: {
      vpsVolumes: limit(3, "Volumes of Hetzner's classes."),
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
      const allowedBy = {
        [`${place}Volumes`]: Math.max(volumes, mostVolumes),
        [`${place}Gib`]: Math.max(Math.ceil(size), mostGib),
      };
      report({
        subject: subjects[place],
        actual: `are ${doubts.length > 0 ? "at least " : ""}${volumes} with ${size} GiB in all`,
        expected: `at most ${mostVolumes} with ${mostGib} GiB`,
        earlierVolumes: earlierVolumes(own, "sites", exceeds),
        ...(volumes > most ? { fix } : { allowedBy }),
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
