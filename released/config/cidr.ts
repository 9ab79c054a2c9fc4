export * from "../../config/base/cidr";
