export * from "../../../components/apps/nodes";
