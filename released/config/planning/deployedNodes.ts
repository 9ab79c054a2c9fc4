export * from "../../../config/deployed/state/nodes";
