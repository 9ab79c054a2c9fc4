export * from "../../../components/kubernetes/operatorObject";
