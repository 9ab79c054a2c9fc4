import { removalFix, settingFix } from "../fix";
import { hasSite } from "../planning/topology";
import { formatValue, type Problem } from "../problem";
import type { Check } from "./check";

/** Rejects the keys of a Gateway in the home network, if the Gateway is on a VPS. */
export const gatewayEntry: Check = (settings) => {
  if (!hasSite(settings, "vps")) return [];
  const { address, proxy } = settings.gateway ?? {};
  const problems: Problem[] = [];
  if (address !== undefined) {
    const path = "gateway.address";
    const message = `expected none in a cluster with a VPS, got ${formatValue(address)}; the Gateway listens on the VPS`;
    problems.push({ path, message, ...removalFix(path) });
  }
  if (proxy?.tls === false) {
    const path = "gateway.proxy.tls";
    const message =
      "expected true in a cluster with a VPS, got false; requests would cross the internet unencrypted";
    problems.push({ path, message, ...settingFix(path, true) });
  }
  return problems;
};
