export * from "../../../config/checks/appStorageBudget";
