import { changesFix, removalFix } from "../../problems/fix";
import { hasSite } from "../../model/nodes/topology";
import { formatValue, type Problem } from "../../problems/problem";
import type { Check } from "../common/check";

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
    // Without a proxy in front of the VPS, every client could forge its address in X-Forwarded-For.
    const fix = changesFix(
      [{ path: "gateway.proxy" }],
      "set it to true if your proxy is in front of the VPS",
    );
    problems.push({ path, message, ...fix });
  }
  return problems;
};
