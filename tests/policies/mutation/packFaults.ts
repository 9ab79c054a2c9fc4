import { unknown } from "../../support/violationsOf";
import { release } from "./additions";
import { added, all, type Mutation, ofType, output, property } from "./mutants";

const exempting =
  (rule: string, resource: string): Mutation =>
  (program) => [
    {
      what: `an exemption of ${resource} from ${rule} is past its last day`,
      program,
      config: {
        [rule]: {
          exemptions: [{ resource, reason: "until it is replaced", expires: "2020-01-31" }],
        },
      },
    },
  ];

/** Faults in the settings of the pack, and unknown values. */
export const packFaults: Readonly<Record<string, Mutation>> = {
  "exemptions-are-current": all(
    exempting("open-ports-are-allowlisted", "firewall 'hybrid' port 22/tcp"),
    exempting("only-vps-nodes-are-public", "node 'talos-vps-cp-0'"),
    exempting("monthly-cost-is-shown", "monthly cost"),
    (program) => [
      {
        what: "a misspelt setting of open-ports-are-allowlisted",
        program,
        config: { "open-ports-are-allowlisted": { publicPort: ["22/tcp"] } },
      },
    ],
  ),
  "placement-is-checked": added(release("reloader", {}, { postrender: "./move.sh" })),
  "unchecked-values-are-listed": all(
    output(ofType("TalosNode"), "address", unknown),
    property(ofType("Firewall"), ["rules", "0", "port"], unknown),
    property(ofType("ConfigurationApply"), ["configPatches", "0"], unknown),
    property(ofType("Server"), ["serverType"], unknown),
  ),
};
