export * from "../../config/deployed/state/databases";
export { stateReader, type ReadState } from "../../config/base/pulumi/cli";
