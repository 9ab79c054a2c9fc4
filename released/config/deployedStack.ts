export * from "../../config/deployedStack";
