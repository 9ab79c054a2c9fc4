export { type TimeSyncConfig, timeDocuments } from "../../../components/talos/time";
