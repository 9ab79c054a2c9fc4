export * from "../../config/formats";
