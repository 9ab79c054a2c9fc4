export * from "../../../components/machines/hetznerMachine";
