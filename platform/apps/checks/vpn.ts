import { ownValue } from "../../../base/values";
import { servedPorts } from "../model/ports";
import { publishedPortsOf } from "../../../config/model/network/ports";
import type { App } from "../model/apps";
import {
  networksBesideVpn,
  usesWireGuard,
  type Vpn,
  vpnOwnPorts,
  vpnPort,
  wireGuardPorts,
} from "../model/vpn";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { appProblem, completeAppsOf } from "./appEntries";
import type { AppEntry } from "../model/validEntries";
import type { Check } from "../../../config/checks/common/check";

/** The variables without which Gluetun exits, each with its line in the provider's WireGuard file. */
function neededVariables({ provider }: Vpn): readonly (readonly [string, string])[] {
  const hasFixedAddress = provider === "nordvpn" || provider === "protonvpn";
  return Object.entries({
    ...(!hasFixedAddress && { WIREGUARD_ADDRESSES: "the IPv4 part of Address" }),
    ...(provider === "airvpn" && { WIREGUARD_PRESHARED_KEY: "PresharedKey" }),
    ...(provider === "custom" && {
      WIREGUARD_ENDPOINT_IP: "the address of Endpoint",
      WIREGUARD_PUBLIC_KEY: "PublicKey",
    }),
  });
}

function tunnelProblems(path: string, vpn: Vpn): readonly Problem[] {
  const { provider, protocol, env, secrets } = vpn;
  const isKnown = provider === "custom" || ownValue(wireGuardPorts, provider) !== undefined;
  if (usesWireGuard(vpn) && !isKnown) {
    return [
      appProblem(
        path,
        "vpn.provider",
        `expected a provider with WireGuard, got ${formatValue(provider)}`,
        `choose from ${Object.keys(wireGuardPorts).join(", ")}, custom, or set 'vpn.env.VPN_TYPE' to openvpn`,
      ),
    ];
  }
  const problems: Problem[] = [];
  if (vpnPort(vpn) === undefined) {
    const message = "is missing, expected the port of the provider's servers";
    problems.push(appProblem(path, "vpn.port", message, "add 'port' to 'vpn'"));
  }
  if (!usesWireGuard(vpn)) return problems;
  if (protocol === "tcp") {
    const message = `expected "udp" for WireGuard, got "tcp"`;
    problems.push(appProblem(path, "vpn.protocol", message, "remove 'protocol'"));
  }
  for (const [name, line] of neededVariables(vpn)) {
    if (Object.hasOwn({ ...env, ...secrets }, name)) continue;
    const [key, value] = name.includes("PRESHARED")
      ? ["secrets", "{config: vpnPresharedKey}"]
      : ["env", "<value>"];
    const message = `is missing, expected ${line} in the provider's WireGuard file`;
    const edit = `add '${name}: ${value}' to 'vpn.${key}'`;
    problems.push(appProblem(path, `vpn.${key}.${name}`, message, edit));
  }
  return problems;
}

function trafficProblems({ path, app }: AppEntry<App>): readonly Problem[] {
  const problems: Problem[] = [];
  const targets = [app.egress].flat();
  if (!targets.includes("internet")) {
    const message = `expected "internet" beside 'vpn', got ${formatValue(app.egress)}; no policy sees into the tunnel`;
    const kept = targets.filter((target) => networksBesideVpn({ egress: [target] }).length > 0);
    const edit = `set 'egress: [${["internet", ...kept].join(", ")}]'`;
    problems.push(appProblem(path, "egress", message, edit));
  }
  if (!isHomeOnly(app) && publishedPortsOf(app).length > 0) {
    const message =
      "expected no published port beside 'vpn', got one; its traffic would bypass the tunnel";
    problems.push(appProblem(path, "ports", message, "remove 'publish'"));
  }
  const taken = Object.values(vpnOwnPorts).find((port) => servedPorts(app).includes(port));
  if (taken !== undefined) {
    const message = `expected another port, got ${taken}, on which Gluetun listens`;
    problems.push(appProblem(path, "port", message, "let the application listen on another port"));
  }
  return problems;
}

/** Checks that Gluetun can start, and that no traffic is meant to bypass it. */
export const appVpn: Check = (settings) =>
  completeAppsOf(settings).flatMap((entry) =>
    entry.app.vpn === undefined
      ? []
      : [...tunnelProblems(entry.path, entry.app.vpn), ...trafficProblems(entry)],
  );
