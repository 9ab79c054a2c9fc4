export * from "../../../components/machines/movedVms";
