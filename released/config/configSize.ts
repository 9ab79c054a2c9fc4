export * from "../../config/configSize";
