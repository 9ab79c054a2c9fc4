export * from "../../../config/model/cluster/hostnames";
