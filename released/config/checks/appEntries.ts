export * from "../../../config/checks/common/appEntries";
export { clusterOf } from "../../../config/model/apps/validEntries";
export { type AppEntry } from "../../../config/model/apps/validEntries";
