export * from "../../config/processes";
