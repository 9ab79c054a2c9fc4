export * from "../../../config/model/features/unlisted";
