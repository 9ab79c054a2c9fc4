export * from "../../../config/model/cluster/installedParts";
