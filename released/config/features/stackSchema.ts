export * from "../../../config/features/stackSchema";
