export * from "../../config/filesBeside";
