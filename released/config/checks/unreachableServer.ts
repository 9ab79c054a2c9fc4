export * from "../../../config/checks/common/unreachableServer";
