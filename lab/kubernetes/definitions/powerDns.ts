import { definitions } from "./schema";

export const powerDnsDefinitions = definitions(
  "dns.cav.enablers.ob/v1alpha2",
  "Cluster",
  "ClusterZone",
  "ClusterRRset",
);
