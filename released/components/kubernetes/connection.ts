export * from "../../../components/kubernetes/connection";
