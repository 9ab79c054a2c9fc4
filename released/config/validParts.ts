export * from "../../config/validParts";
