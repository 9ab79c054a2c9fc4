export {
  isOlder,
  minorDistance,
  minorOf,
  newestTalos,
  parseVersion,
  supportedNode,
  supportedVersions,
  tagOf,
  talosReleaseOf,
  talosctlFor,
  versionIn,
  versionObstacle,
} from "../../config/base/versions";
