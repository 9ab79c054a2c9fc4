export * from "../../config/base/pulumi/replaceRun";
