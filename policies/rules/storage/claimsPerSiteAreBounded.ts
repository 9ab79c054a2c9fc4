import type { ResourceValidationArgs } from "@pulumi/policy";
import { instanceTypeKey, instanceTypes } from "../../../config/nodeLabels";
import { attachmentLimit, attachmentsLabel } from "../../../config/planning/volumeAttachments";
import { eligibleNodes, programNodes, toleratedNodes } from "../../read/placement";
import {
  classOf,
  type ClassPlace,
  eachMount,
  eachProgramClaim,
  gibOf,
  withClassPlaces,
} from "../../read/programClaims";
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
function attachable(
  inputs: readonly ResourceValidationArgs[],
  classes: ReadonlyMap<string, ClassPlace>,
  site: "vps" | "home",
): number {
  const nodes = programNodes(inputs).filter((node) => node.site === site);
  const open = toleratedNodes({}, nodes);
  // The volumes of an existing machine are directories.
  if (open.some(({ labels }) => labels[instanceTypeKey] === instanceTypes.nobody)) return Infinity;
  let count = open.reduce(
    (sum, { labels }) => sum + attachmentLimit(site, labels[attachmentsLabel]),
    0,
  );
  if (open.length === nodes.length) return count;
  eachMount(inputs, ({ podSpec }, _claim, spec) => {
    const isOfSite = classes.get(classOf(spec) ?? "") === site;
    if (isOfSite && eligibleNodes(podSpec, open).length === 0) count += 1;
  });
  return count;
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
    withClassPlaces(inputs, (classes) => {
      const sums = { vps: [0, 0], home: [0, 0], node: [0, 0] } as Record<
        ClassPlace,
        [number, number]
      >;
      const unsized: string[] = [];
      const note = (): void => {
        eachProgramClaim(inputs, ({ subject, spec, count }) => {
          const place = classes.get(classOf(spec) ?? "");
          if (place === undefined) return;
          // Members never share a node, so a node has one replica of each claim.
          const volumes = place === "node" ? 1 : count;
          const size = gibOf(spec);
          sums[place][0] += volumes;
          sums[place][1] += volumes * (size ?? 0);
          if (size === undefined) unsized.push(subject);
        });
      };
      const limits = {
        vps: [settings.vpsVolumes, settings.vpsGib],
        home: [settings.homeVolumes, settings.homeGib],
        node: [settings.nodeVolumes, settings.nodeGib],
      } as const;
      collectUnknowns([
        note,
        ...places.map((place) => () => {
          const [volumes, size] = sums[place];
          const [mostVolumes, mostGib] = limits[place];
          if (volumes <= mostVolumes && size <= mostGib) return;
          const actual = `are ${volumes} with ${size} GiB in all`;
          const expected = `at most ${mostVolumes} with ${mostGib} GiB`;
          // A higher limit would only leave pods pending.
          const most =
            place === "node" || volumes <= mostVolumes
              ? Infinity
              : attachable(inputs, classes, place);
          if (volumes > most) {
            const fix = `request fewer volumes, or add a worker to the site: its nodes attach ${most}.`;
            report({ subject: subjects[place], actual, expected, fix });
            return;
          }
          const allowedBy = {
            [`${place}Volumes`]: Math.max(volumes, mostVolumes),
            [`${place}Gib`]: Math.max(Math.ceil(size), mostGib),
          };
          report({ subject: subjects[place], actual, expected, allowedBy });
        }),
        () => {
          if (unsized.length === 0) return;
          throw unchecked(unsized.map((subject) => `the size of ${subject} can't be known`));
        },
      ]);
    });
  },
);
