import type * as pulumi from "@pulumi/pulumi";
import { printFix } from "../../components/machines/configurationErrors";
import { closedApi, foreignMachine, waitPage } from "../../components/machines/waitCauses";

export { rejectedRebootHook, talosWaitHooks } from "../../components/machines/configurationErrors";

/** Reports a machine that belongs to another cluster. `talosWaitHooks` includes this report. */
export const foreignMachineHook = (
  nodeName: string,
  address: pulumi.Output<string>,
): pulumi.ErrorHook =>
  printFix(
    `${nodeName}-foreign`,
    "signed by unknown authority",
    address,
    (ip) => `${nodeName} (${ip}): ${foreignMachine.text}. Fix: ${foreignMachine.fix(ip)}.`,
  );

/** Reports a machine that runs without its Talos API. `talosWaitHooks` includes this report. */
export const closedApiHook = (nodeName: string, address: pulumi.Output<string>): pulumi.ErrorHook =>
  printFix(
    `${nodeName}-closed`,
    "connection refused",
    address,
    (ip) => `${nodeName} (${ip}): ${closedApi.text}. Fix: ${closedApi.fix(ip)}. See ${waitPage}`,
  );
