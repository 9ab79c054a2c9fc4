export * from "../../../config/features/enabled";
