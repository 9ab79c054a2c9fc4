export * from "../../../config/model/features/enabled";
export { smallestSection } from "../../../config/sections/stackSchema";
