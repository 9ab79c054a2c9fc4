export * from "../../components/kubeconfig";
