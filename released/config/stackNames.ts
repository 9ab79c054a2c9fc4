export * from "../../config/base/pulumi/stackNames";
