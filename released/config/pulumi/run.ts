export { hasEngine, isInline, ofRun } from "../../../config/base/pulumi/run";
