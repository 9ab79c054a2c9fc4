export * from "../../../components/machines/machineStatus";
