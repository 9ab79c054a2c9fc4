export type { FeatureLoss, ProgramObject, Store } from "../../../../cli/backups/loss/store";
