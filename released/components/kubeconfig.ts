export * from "../../components/certificates/kubeconfig";
