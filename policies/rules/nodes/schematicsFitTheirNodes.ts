import { siteLabelKey } from "../../../config/names/siteLabel";
import { gpuLabelKey, instanceTypeKey, instanceTypes } from "../../../config/model/nodes/labels";
import { installerOf, installImage } from "../../read/installers";
import { programMachines } from "../../read/programMachines";
import { nameList } from "../../engine/nameList";
import { programRule } from "../../engine/rule";
import { checkEach } from "../../engine/unknown";

const platforms: Readonly<Record<string, string>> = { vps: "hcloud", home: "nocloud" };

/**
 * After an upgrade, the installer image decides the platform and the extensions of a node. With the
 * wrong ones, it has no address or no GPU driver.
 */
export const schematicsFitTheirNodes = programRule(
  {
    name: "schematics-fit-their-nodes",
    description:
      "Every node has the installer image for its platform: Hetzner, a VM or an existing machine.",
    severity: "critical",
    noAdmissionPolicy: "Talos nodes are not Kubernetes objects.",
    remediationSteps:
      "use `hcloud-installer` for VPS, `nocloud-installer` for VMs and `metal-installer` for existing machines, with one schematic for each kind of node.",
    thresholds: {
      ownSchematics: nameList("Names of VMs that have extensions of their own."),
      ltsDrivers: nameList("Names of VMs whose GPU has the driver branch lts."),
    },
  },
  (program, { ownSchematics, ltsDrivers }, report) => {
    const schematics = new Map<string, { readonly subject: string; readonly schematic: string }>();
    checkEach(programMachines(program), (machine) => {
      const { name, subject, urn, site, setting } = machine;
      const installer = installerOf(setting(undefined, ...installImage));
      // `nodes-run-one-talos-version` reports it.
      if (installer === undefined) return;
      const label = (key: string): unknown => setting(undefined, "machine", "nodeLabels", key);
      const place = site ?? String(label(siteLabelKey));
      const isOwn = label(instanceTypeKey) === instanceTypes.nobody;
      const platform = isOwn ? "metal" : platforms[place];
      if (platform !== undefined && installer.platform !== platform) {
        const actual = `installs platform ${installer.platform}`;
        report({ subject, actual, expected: `${platform} on site ${place}`, urn });
      }
      // Each existing machine has the extensions for its own hardware.
      if (isOwn || machine.hasOwnSchematic || ownSchematics.includes(name)) return;
      const isLts = machine.hasLtsDriver || ltsDrivers.includes(name);
      const kind = [place, label(gpuLabelKey) === "true", isLts].join();
      const { schematic } = installer;
      const first = schematics.get(kind);
      if (first === undefined) schematics.set(kind, { subject, schematic });
      else if (first.schematic !== schematic) {
        const actual = `installs schematic ${schematic.slice(0, 12)}`;
        const expected = `${first.schematic.slice(0, 12)}, as ${first.subject}`;
        report({ subject, actual, expected, urn });
      }
    });
  },
);
