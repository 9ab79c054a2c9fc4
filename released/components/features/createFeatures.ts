export {
  type EnabledFeatures,
  type FeaturesArgs,
  createFeatures,
} from "../../../components/features/createFeatures";
