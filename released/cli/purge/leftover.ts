export type {
  Leftover,
  LeftoverSearch,
  PurgeContext,
} from "../../../cli/backups/leftovers/leftover";
