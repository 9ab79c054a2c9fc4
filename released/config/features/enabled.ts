export * from "../../../config/features/enabled";
export { smallestSection } from "../../../config/features/stackSchema";
