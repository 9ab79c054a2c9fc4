import { isNodeMachine } from "../../read/ancestry";
import { nameList } from "../../engine/nameList";
import { type Finding, programRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, valueAt } from "../../../base/values";

const anyNumber = -1;

/**
 * The stack file defines the servers. The limits of `hybrid:policy` apply to all of them. Only control planes
 * require Hetzner's protection.
 */
export const serversAreAsAgreed = programRule(
  {
    name: "servers-are-as-agreed",
    description:
      "Control planes have Hetzner's delete and rebuild protection. All servers stay within the limits of `hybrid:policy`.",
    severity: "high",
    noAdmissionPolicy: "Servers are not Kubernetes objects.",
    remediationSteps: "restore the value, or change the limit.",
    thresholds: {
      serverTypes: nameList("Types that servers may have. An empty list accepts all."),
      locations: nameList("Locations that servers may have. An empty list accepts all."),
      servers: {
        type: "integer",
        minimum: anyNumber,
        default: anyNumber,
        description: "Exact number of servers; -1 accepts every number.",
      },
      backups: {
        type: "boolean",
        default: false,
        description: "Whether all servers must have backups.",
      },
    },
  },
  ({ inputs }, { serverTypes, locations, servers, backups }, report) => {
    const all = inputs.filter(({ type }) => type === resourceType.server);
    if (servers !== anyNumber && all.length !== servers && all.length > 0) {
      report({
        subject: "Hetzner servers",
        actual: `are ${all.length}`,
        expected: String(servers),
        allowedBy: { servers: all.length },
      });
    }
    collectUnknowns(
      all.flatMap((server) => {
        const { name, urn, props } = server;
        const found = (key: string, expected: string, allowedBy?: Finding["allowedBy"]): void => {
          const actual = `${key} is ${formatJson(props[key])}`;
          report({ subject: `server '${name}'`, actual, expected, urn, allowedBy });
        };
        const oneOf = (key: string, setting: string, names: readonly string[]) => () => {
          const value: unknown = props[key];
          if (names.length === 0 || names.includes(String(value))) return;
          const allowedBy =
            typeof value === "string" ? { [setting]: [...names, value] } : undefined;
          found(key, names.join(" or "), allowedBy);
        };
        const isKept = (key: string) => () => {
          if (props[key] === true || !isNodeMachine(server)) return;
          if (valueAt(props["labels"], "hybrid.cluster/role") !== "worker") found(key, "true");
        };
        return [
          oneOf("serverType", "serverTypes", serverTypes),
          oneOf("location", "locations", locations),
          () => {
            if (backups && props["backups"] !== true) found("backups", "true", { backups: false });
          },
          isKept("deleteProtection"),
          isKept("rebuildProtection"),
        ];
      }),
    );
  },
);
