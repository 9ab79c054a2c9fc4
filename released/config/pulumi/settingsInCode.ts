export {
  type ClusterSettings,
  isValidated,
  lateValues,
  throwProblems,
  validatedSettings,
  type WrittenNode,
} from "../../../config/settingsInCode";
