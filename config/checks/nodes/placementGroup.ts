import { entryEditFix } from "../../problems/fix";
import { type Check, vpsNodesOf } from "../common/check";

const maximumServers = 10;

/** All VPS are in one Hetzner placement group, which puts them on different hosts. */
export const placementGroup: Check = (settings) => {
  const count = vpsNodesOf(settings).length;
  if (count <= maximumServers) return [];
  return [
    {
      path: "nodes",
      message: `expected at most ${maximumServers} VPS, got ${count}; a Hetzner placement group has a limit of ${maximumServers} servers`,
      ...entryEditFix("remove VPS nodes or choose larger server types"),
    },
  ];
};
