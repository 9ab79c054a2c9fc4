export * from "../../../components/platform/operatorObject";
