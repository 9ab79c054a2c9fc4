export * from "../../../config/model/cluster/memory";
