export {
  type App,
  defaults,
  type FeatureExtension,
  type ResolvedApp,
} from "../../../config/model/apps/app";
