import type { ResourceValidationArgs } from "@pulumi/policy";
import { isNodeMachine } from "../../read/ancestry";
import { nameList } from "../../engine/nameList";
import { programInputs } from "../../engine/program";
import { resourceRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { valueAt } from "../../../base/values";

/** Role of the node that a machine belongs to. The node registers before its machine. */
function nodeRole({ opts, props }: ResourceValidationArgs): unknown {
  const node = programInputs.at(opts.parent);
  return node?.props["role"] ?? valueAt(props["labels"], "hybrid.cluster/role");
}

/**
 * A change of image, user data or SSH keys replaces a server, and with it its disk, its etcd member and
 * its held price.
 */
export const serversKeepTheirMachine = resourceRule(
  {
    name: "servers-keep-their-machine",
    description:
      "A changed image, user data or SSH key does not replace a node's server. Control planes have Pulumi's `protect`.",
    severity: "critical",
    noAdmissionPolicy: "Servers are not Kubernetes objects.",
    remediationSteps:
      'set `ignoreChanges: ["image", "userData", "sshKeys"]` on the server, and `protect: true` on the server or VM of a control plane.',
    thresholds: {
      ignoredInputs: nameList(
        "Inputs whose changes an existing server ignores.",
        "image",
        "userData",
        "sshKeys",
      ),
    },
  },
  (resource, { ignoredInputs }, report) => {
    const { type, name, opts } = resource;
    const noun = { [resourceType.server]: "server", [resourceType.homeVm]: "VM" }[type];
    if (noun === undefined || !isNodeMachine(resource)) return;
    const subject = `${noun} '${name}'`;
    const missing =
      noun === "VM" ? [] : ignoredInputs.filter((input) => !opts.ignoreChanges.includes(input));
    collectUnknowns([
      () => {
        if (missing.length === 0) return;
        const actual = `is replaced when ${missing.join(", ")} changes`;
        report({ subject, actual, expected: "ignoreChanges for each" });
      },
      () => {
        if (nodeRole(resource) !== "controlplane" || opts.protect) return;
        const actual = "is a control plane that can be deleted";
        report({ subject, actual, expected: "protect: true" });
      },
    ]);
  },
);
