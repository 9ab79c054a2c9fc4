export * from "../../../components/gate/changeGuard";
