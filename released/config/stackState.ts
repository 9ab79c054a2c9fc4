export * from "../../config/base/pulumi/stackState";
