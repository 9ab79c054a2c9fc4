export * from "../../../config/model/features/planObjects";
