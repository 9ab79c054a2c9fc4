import { ownerTools, programDrill } from "../../harness/declaration";
import { missingOfGivenTalos } from "../talos/programs";

export default ["hybrid", "entry"].map((shape) =>
  programDrill({
    name: `two-sites-${shape}`,
    group: "two-sites",
    description: `the shape ${shape} on real Talos with KubeSpan through NAT: a new address, a cut, no discovery, a lost node`,
    dueAfter:
      shape === "entry"
        ? "the network or the firewalls of the shape entry, or the version of Talos"
        : undefined,
    tools: [...ownerTools, "talos-container", "wireguard-go"],
    missing: missingOfGivenTalos,
    programs: [`tests/drills/nodes/twoSites/main.ts --shape ${shape}`],
  }),
);
