export * from "../../config/deployedDatabases";
export { stateReader, type ReadState } from "../../config/pulumi/cli";
