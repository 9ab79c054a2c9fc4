// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { vendorOf } from "../../../config/model/nodes/topology";
import type { NodeSettings } from "../../../config/sections/settings";
import { decoded, type EncodedCredentials } from "../../shared/certificates/credentials";
import { errorHook, report, resourceHook } from "../../shared/run/hooks";
import { reportWait, type TalosRequest } from "./talosWait";
import { waitCauseOf, waitPage } from "./waitCauses";

/** Prints a fix if the provider's error contains `errorText`. The error remains and nothing is retried. */
const printFix = (
  hookName: string,
  errorText: string,
  address: pulumi.Output<string>,
  message: (address: string) => string,
): pulumi.ErrorHook =>
  errorHook(hookName, ({ errors }) => {
    if (errors.some((error) => error.includes(errorText))) {
      address.apply((value) => {
        report(message(value));
      });
    }
    return false;
  });

/** Reports a change that needs a reboot, for a node that may not reboot automatically. */
export const rejectedRebootHook = (
  nodeName: string,
  address: pulumi.Output<string>,
): pulumi.ErrorHook =>
  printFix(
    `${nodeName}-reboot`,
    "can't be applied in immediate mode",
    address,
    (ip) =>
      `${nodeName} (${ip}): this change needs a reboot and was not applied, because the GPU may not ` +
      "work after a reboot. Fix: when the node may reboot, set 'gpu.allowReboot: true' for it in the " +
      "stack file, run 'hybrid up' again, and remove the setting.",
  );

interface TalosTarget {
  readonly node: NodeSettings;
  readonly address: pulumi.Output<string>;
  readonly clientConfiguration: pulumi.Output<EncodedCredentials>;
}

/**
 * Adds hooks that report why the Talos provider waits, and why it has given up. They are the innermost ones, because
 * the others report their own waits.
 */
export function talosWaitHooks(
  name: string,
  step: TalosRequest["step"],
  { node, address, clientConfiguration }: TalosTarget,
  others: pulumi.ResourceHookBinding = {},
): pulumi.ResourceHookBinding {
  const [nodeName, vendor] = [node.name, vendorOf(node)];
  const end = new AbortController();
  // A report never fails a deployment.
  const hook = (suffix: string, run: () => void): pulumi.ResourceHook =>
    resourceHook(`${name}-${step}-${suffix}`, run, { ignoreErrors: true });
  const before = hook("sending", () => {
    pulumi.all([address, clientConfiguration]).apply(([ip, client]) => {
      const request = { nodeName, vendor, step, address: ip, credentials: decoded(client) };
      reportWait(request, end.signal).catch(() => undefined);
    });
  });
  const after = hook("sent", () => {
    end.abort();
  });
  const onError = errorHook(`${name}-${step}-not-sent`, ({ errors }) => {
    end.abort();
    const cause = waitCauseOf(errors.join("\n"));
    address.apply((ip) => {
      if (cause)
        report(
          `${nodeName} (${ip}): ${cause.text}. Fix: ${cause.fix(ip, vendor)}. See ${waitPage}`,
        );
    });
    return false;
  });
  return {
    ...others,
    beforeCreate: [...(others.beforeCreate ?? []), before],
    afterCreate: [after, ...(others.afterCreate ?? [])],
    beforeUpdate: [...(others.beforeUpdate ?? []), before],
    afterUpdate: [after, ...(others.afterUpdate ?? [])],
    onError: [onError, ...(others.onError ?? [])],
  };
}
