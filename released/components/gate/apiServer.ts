export * from "../../../components/gate/apiServer";
