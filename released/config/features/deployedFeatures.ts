export * from "../../../config/deployed/state/features";
