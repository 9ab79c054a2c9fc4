import * as pulumi from "@pulumi/pulumi";
import { isList, type Json, numberAt, objectsAt, textAt, valueAt } from "../../../base/json";
import { resourceHook } from "../../shared/run/hooks";

/* These hooks do not run in a preview, which `hybrid recover` needs. */

const recoverCommand = (): string => `hybrid recover --stack ${pulumi.getStack()}`;

/** The outputs of such a machine are its inputs, so an update would succeed and change nothing. */
const failedCreation = (name: string): Error =>
  new Error(
    `${name}: not changed, because its creation has failed halfway. Fix: ${recoverCommand()}, then this command again`,
  );

function publicNetOf(server: Json | undefined): string {
  const [net] = objectsAt(server, "publicNets");
  if (net === undefined) return "no primary IP";
  const ipv4 = net["ipv4Enabled"] === false ? "no IPv4" : `the primary IP ${numberAt(net, "ipv4")}`;
  return net["ipv6Enabled"] === true ? `${ipv4} and IPv6` : ipv4;
}

/** Rejects the update of a server that the provider has never read, and each change of its address. */
export const rejectUnsafeServerUpdate = (name: string): pulumi.ResourceHook =>
  resourceHook(`${name}-safe-update`, ({ oldOutputs, newInputs }) => {
    const recorded = oldOutputs as Json | undefined;
    if (textAt(recorded, "status") === "") throw failedCreation(name);
    const [before, after] = [publicNetOf(recorded), publicNetOf(newInputs as Json | undefined)];
    if (before === after) return;
    throw new Error(
      `${name}: not changed, because the provider would power the server off and take its address: the state has ${before}, got ${after}. ` +
        `Fix: ${recoverCommand()}, if the server was imported; otherwise docs/runbooks/interrupted-run.md#a-server-has-lost-its-address`,
    );
  });

/** Rejects the update of a VM that the provider has never read. */
export const rejectUnreadVm = (name: string): pulumi.ResourceHook =>
  resourceHook(`${name}-safe-update`, ({ oldOutputs }) => {
    const recorded = oldOutputs as Json | undefined;
    const addresses = valueAt(recorded, "macAddresses");
    if (isList(addresses) && addresses.length > 0) return;
    if (textAt(objectsAt(recorded, "networkDevices")[0], "macAddress") === "")
      throw failedCreation(name);
  });
