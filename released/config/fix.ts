export * from "../../config/problems/fix";
