import { settingFix } from "../../problems/fix";
import { maximumUnderlayMtuBytes, minimumUnderlayMtuBytes } from "../../model/network/mtuChain";
import { standardMtuBytes } from "../../sections/values/mtu";
import type { Check } from "../common/check";

/** Rejects an underlay MTU that KubeSpan cannot use. */
export const mtu: Check = ({ sites }) =>
  Object.entries({ vps: sites?.vps, home: sites?.home }).flatMap(([site, settings]) => {
    const bytes = settings?.underlayMtuBytes;
    if (bytes === undefined) return [];
    if (bytes >= minimumUnderlayMtuBytes && bytes <= maximumUnderlayMtuBytes) return [];
    const path = `sites.${site}.underlayMtuBytes`;
    const reason =
      bytes < minimumUnderlayMtuBytes
        ? "; KubeSpan needs 1280 bytes and adds 80 to each packet"
        : "";
    const message = `expected ${minimumUnderlayMtuBytes} to ${maximumUnderlayMtuBytes}, got ${bytes}${reason}`;
    return [{ path, message, ...settingFix(path, standardMtuBytes) }];
  });
