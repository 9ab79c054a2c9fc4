import { isNodeMachine } from "../../read/ancestry";
import { resourceRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { formatJson } from "../../../base/values";

/** Every pod can read user data from the metadata service, and a machine config has the keys of the cluster. */
export const serversBootWithoutUserData = resourceRule(
  {
    name: "servers-boot-without-user-data",
    description: "Servers of nodes have no user data.",
    severity: "critical",
    noAdmissionPolicy: "Servers are not Kubernetes objects.",
    remediationSteps:
      "remove the user data; the program applies the machine config over the Talos API.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const { type, name, props } = resource;
    if (type !== resourceType.server || !isNodeMachine(resource)) return;
    const userData: unknown = props["userData"];
    if (userData === undefined || userData === "") return;
    // The message leaves the value out, because it may contain keys.
    const actual = `has user data (${formatJson(typeof userData)})`;
    report({ subject: `server '${name}'`, actual, expected: "none" });
  },
);
