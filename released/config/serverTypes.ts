export * from "../../config/serverTypes";
