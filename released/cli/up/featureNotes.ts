export { featureNotes, type UpNotes } from "../../../cli/deploy/up/featureNotes";
