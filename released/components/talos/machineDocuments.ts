export * from "../../../components/talos/machineDocuments";
