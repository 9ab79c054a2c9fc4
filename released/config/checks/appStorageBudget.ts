export * from "../../../config/checks/applications/storageBudget";
