export * from "../../config/cidr";
