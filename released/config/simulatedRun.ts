export * from "../../config/base/pulumi/simulatedRun";
