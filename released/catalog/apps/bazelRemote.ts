export * from "../../../catalog/apps/bazelRemote";
