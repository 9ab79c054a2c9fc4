export * from "../../../config/checks/unreachableServer";
