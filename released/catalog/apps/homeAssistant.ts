export * from "../../../catalog/apps/homeAssistant";
