export * from "../../config/engineParser";
