export {
  cgroupPrefix,
  drillCgroups,
  runOnRealNode,
  runWithCgroups,
} from "../../../drills/grounds/realNode/run";
