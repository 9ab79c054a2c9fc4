export {
  type CommandContext,
  type FeatureCommand,
  runFeatureCommand,
} from "../../../cli/commands/feature/defaultExport";
