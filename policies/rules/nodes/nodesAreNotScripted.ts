import { isNodeMachine } from "../../read/ancestry";
import { resourceRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { checkEach } from "../../engine/unknown";
import { elementReaders, valueAt } from "../../../base/values";

const isSet = (value: unknown): boolean =>
  Array.isArray(value) ? elementReaders(value).length > 0 : value !== undefined && value !== "";

/** Inputs that give a machine keys, scripts or a login. */
const loginPaths: Readonly<Record<string, readonly (readonly [string, ...string[]])[]>> = {
  [resourceType.server]: [["sshKeys"]],
  [resourceType.homeVm]: [
    ["initialization", "userAccount"],
    ["initialization", "userDataFileId"],
    ["initialization", "vendorDataFileId"],
  ],
};

/** Talos has no shell and runs no scripts, so these inputs belong to another operating system. */
export const nodesAreNotScripted = resourceRule(
  {
    name: "nodes-are-not-scripted",
    description: "Nodes have no SSH keys, logins or cloud-init files.",
    severity: "high",
    noAdmissionPolicy: "Commands and providers are not Kubernetes objects.",
    remediationSteps: "remove it, and configure the node in `hybrid:talosPatches`.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const { type, name, props } = resource;
    if (!Object.hasOwn(loginPaths, type) || !isNodeMachine(resource)) return;
    checkEach(loginPaths[type] ?? [], ([first, ...rest]) => {
      if (!isSet(valueAt(props[first], ...rest))) return;
      const actual = `has ${[first, ...rest].join(".")}`;
      report({ subject: `'${name}' (${type})`, actual, expected: "none" });
    });
  },
);
