export * from "../../../components/home/names";
