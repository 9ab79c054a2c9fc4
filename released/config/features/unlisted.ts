export * from "../../../config/features/unlisted";
