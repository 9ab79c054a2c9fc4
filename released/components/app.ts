export * from "../../components/app";
