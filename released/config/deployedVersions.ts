export * from "../../config/deployed/state/versions";
