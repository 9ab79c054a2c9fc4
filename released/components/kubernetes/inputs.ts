export * from "../../../components/kubernetes/inputs";
