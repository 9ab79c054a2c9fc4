export * from "../../../components/kubernetes/transformations";
