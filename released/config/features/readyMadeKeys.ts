export * from "../../../config/model/features/readyMadeKeys";
