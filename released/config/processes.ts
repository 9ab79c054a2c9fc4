export * from "../../config/base/processes";
