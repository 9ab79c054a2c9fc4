export * from "../../config/base/pulumi/resourceTypes";
