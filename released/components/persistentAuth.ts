export * from "../../components/persistentAuth";
