export * from "../../../components/machines/highAvailability";
