export {
  appsIn,
  knownAppsOf,
  resolvedAppsOf,
  withResolvedApps,
} from "../../../config/model/apps/resolved";
