export * from "../../../components/dns/nameServerDeployment";
