export * from "../../../components/talos/trustedRoots";
