export * from "../../../config/features/planObjects";
