import { ipv4 } from "../../../config/sections/values/formats";
import { mayConnectTo } from "../../../config/run/simulatedRun";
import { sendRequest } from "../../base/http/request";

export const lookupVariable = "HYBRID_PUBLIC_ADDRESS_URL";

/** The IPv4 address from which Hetzner sees this machine; undefined if it does not answer soon. */
export async function publicAddress(
  env: NodeJS.ProcessEnv,
  interruption: AbortSignal,
): Promise<string | undefined> {
  const url = env[lookupVariable] ?? "https://ip.hetzner.com/";
  if (!URL.canParse(url) || !mayConnectTo(url)) return undefined;
  const signal = AbortSignal.any([interruption, AbortSignal.timeout(5_000)]);
  const response = await sendRequest(url, { family: 4, signal }).catch(() => undefined);
  return ipv4.safeParse(response?.body.trim()).data;
}
