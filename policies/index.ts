import { PolicyPack } from "@pulumi/policy";
import { readPropertiesOnce } from "./engine/readOnce";
import { rules } from "./rules";
import { skipRemediation } from "./engine/skipRemediation";
import { stackConfiguration } from "./engine/stackConfiguration";
import { suppressUnknownWarnings } from "./engine/suppressUnknownWarnings";

readPropertiesOnce();
skipRemediation(rules);

new PolicyPack(
  "hybrid-cluster",
  {
    policies: rules.map(suppressUnknownWarnings),
    enforcementLevel: "mandatory",
    displayName: "Hybrid cluster",
    description: "Placement, quorum, ports, storage and identity of the hybrid cluster.",
  },
  stackConfiguration(rules),
);
