export * from "../../config/problem";
