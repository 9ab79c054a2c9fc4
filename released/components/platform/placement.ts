import { spreadAcross, type SpreadAcrossVps } from "../../../components/workloads/placement";

export * from "../../../components/workloads/placement";

export const spreadAcrossVps = (name: string, instance: string): SpreadAcrossVps =>
  spreadAcross("vps", name, instance);
