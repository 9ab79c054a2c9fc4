export {
  applyDefinitions,
  type RealController,
  startController,
  tokenOf,
} from "../../../drills/harness/controller";
