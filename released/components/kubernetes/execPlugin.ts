export * from "../../../components/kubernetes/execPlugin";
