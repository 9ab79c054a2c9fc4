export * from "../../config/inferenceSchema";
