export * from "../../config/base/nearest";
