export * from "../../../config/features/readyMadeKeys";
