export * from "../../../components/features/routeObject";
