export * from "../../../config/planning/deployedNodes";
