import { PolicyPack } from "@pulumi/policy";
import { readPropertiesOnce } from "./readOnce";
import { rules } from "./rules";
import { skipRemediation } from "./skipRemediation";
import { stackConfiguration } from "./stackConfiguration";
import { suppressUnknownWarnings } from "./suppressUnknownWarnings";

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
