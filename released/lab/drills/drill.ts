export {
  cannotRun,
  type Drill,
  DrillContext,
  type DrillResult,
  type Interruptible,
  problemsOf,
  runDrill,
} from "../../../drills/harness/drill";
export { CannotRunError } from "../../../drills/harness/cannotRunError";
