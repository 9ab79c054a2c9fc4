export type {
  Backup,
  BackupContext,
  Holder,
  HolderKind,
  HolderSearch,
  Log,
  PreparedRestore,
  RestoreRequest,
} from "../../../cli/backups/data/holder";
