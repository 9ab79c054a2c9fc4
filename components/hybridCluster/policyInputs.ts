import * as pulumi from "@pulumi/pulumi";
import { namespace } from "../../config/file/configKeys";
import { eachPort } from "../../config/model/network/ports";
import { patchedFields } from "../../config/model/nodes/ownedFields";
import type { Settings } from "../../config/sections/settings";
import { isValidated } from "../../config/settingsInCode";
import { publishedPorts } from "../shared/gateway/publishedPorts";
import type { HybridClusterInputs } from "./arguments";

/** The inputs of the component. The policy pack reads them, and compares the firewall with `adminCidrs`. */
export function policyInputs(
  settings: Settings,
  written: HybridClusterInputs["settings"],
): pulumi.Inputs {
  const inputs = { cluster: settings.cluster, adminCidrs: settings.network.adminCidrs };
  const isInStackFile =
    isValidated(written) && new pulumi.Config(namespace).get("nodes") !== undefined;
  return isInStackFile ? inputs : { ...inputs, shape: shapeOf(settings) };
}

/** The sections from which the policy pack takes the settings of its rules, if no stack file has them. */
function shapeOf(settings: Settings): object {
  const { nodes, network, gateway, vault, certificates, features } = settings;
  const patched = patchedFields(settings).map(({ isRefused: _isRefused, ...field }) => field);
  return {
    nodes,
    network: { ...network, publishedPorts: publishedPorts(settings).flatMap(eachPort) },
    gateway,
    vault: { refresh: vault.refresh },
    certificates: { acme: { directory: certificates.acme?.directory } },
    ...(features && { features: Object.fromEntries(features.map(({ key, own }) => [key, own])) }),
    ...(patched.length > 0 && { patchedFields: patched }),
  };
}
