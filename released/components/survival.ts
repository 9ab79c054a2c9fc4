export * from "../../components/survival";
