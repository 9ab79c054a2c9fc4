import { contains, prefixLengthOf } from "../../../base/cidr";
import { allNodes } from "../../model/nodes/allNodes";
import { placeholder, settingFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import { loopbackNetworks, privateNetworks, unusableNetworks } from "../../../base/specialNetworks";
import type { Check } from "../common/check";

/** Prefix length of the pod network of one node. */
const nodePrefixLength = 24;
/** Kubernetes accepts at most 2^16 node networks in a pod network. */
const minimumPodPrefixLength = nodePrefixLength - 16;

/** Rejects pod and service networks of invalid size, and public ones. */
export const clusterNetworks: Check = (settings) => {
  const { network } = settings;
  const nodes = allNodes(settings);
  const problems: Problem[] = [];
  const { podCidr, serviceCidr } = network ?? {};

  if (podCidr !== undefined) {
    const prefixLength = prefixLengthOf(podCidr);
    const path = "network.podCidr";
    const maximum = nodePrefixLength - Math.ceil(Math.log2(Math.max(nodes.length, 1)));
    const fix = settingFix(path, "10.244.0.0/16");
    if (prefixLength > maximum) {
      const message = `expected /${maximum} or larger, a /${nodePrefixLength} for each of ${nodes.length} nodes, got ${formatValue(podCidr)}`;
      problems.push({ path, message, ...fix });
    } else if (prefixLength < minimumPodPrefixLength) {
      const message = `expected /${minimumPodPrefixLength} or smaller, got ${formatValue(podCidr)}`;
      problems.push({ path, message, ...fix });
    }
  }
  if (serviceCidr !== undefined) {
    const prefixLength = prefixLengthOf(serviceCidr);
    if (prefixLength < 12 || prefixLength > 24) {
      const path = "network.serviceCidr";
      const message = `expected a size from /12 to /24, got ${formatValue(serviceCidr)}`;
      problems.push({ path, message, ...settingFix(path, "10.96.0.0/12") });
    }
  }
  // `overlappingNetworks` rejects unusable and loopback networks.
  const accepted = [...privateNetworks, ...unusableNetworks, ...loopbackNetworks];
  for (const [key, cidr] of Object.entries({ podCidr, serviceCidr })) {
    if (cidr === undefined || accepted.some((special) => contains(special.cidr, cidr))) continue;
    const path = `network.${key}`;
    const allowed = privateNetworks.filter((range) => !range.cidr.includes(":"));
    const message = `expected a network in ${allowed.map((range) => range.cidr).join(", ")}, got ${formatValue(cidr)}; pods could not reach its public addresses`;
    problems.push({ path, message, ...settingFix(path, placeholder("private network")) });
  }
  return problems;
};
