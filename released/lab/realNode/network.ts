export {
  connectNode,
  createBridge,
  dnsAddress,
  drillAddress,
  nodeAddress,
  podCidr,
  podSubnet,
  serviceCidr,
} from "../../../drills/grounds/realNode/network";
