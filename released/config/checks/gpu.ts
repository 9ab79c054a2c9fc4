export * from "../../../config/checks/gpu";
