export {
  argumentOf,
  type DaemonStage,
  keepLogs,
  options,
  type Report,
  type Row,
  runDrills,
} from "../../../drills/grounds/daemons/run";
