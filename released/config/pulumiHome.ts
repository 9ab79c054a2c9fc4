export * from "../../config/base/pulumi/home";
