export * from "../../config/configError";
