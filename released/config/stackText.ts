export * from "../../config/stackText";
