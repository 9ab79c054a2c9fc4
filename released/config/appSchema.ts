export * from "../../config/appSchema";
