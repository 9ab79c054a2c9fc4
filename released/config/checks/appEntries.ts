export * from "../../../config/checks/appEntries";
export { clusterOf } from "../../../config/apps/validEntries";
export { type AppEntry } from "../../../config/apps/validEntries";
