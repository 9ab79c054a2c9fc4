export * from "../../config/appCalls";
