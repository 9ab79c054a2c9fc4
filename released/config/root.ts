export * from "../../config/base/root";
