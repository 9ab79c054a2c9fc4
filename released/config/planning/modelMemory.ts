export * from "../../../config/model/cluster/modelMemory";
