export * from "../../../components/kubernetes/objectAnnotations";
