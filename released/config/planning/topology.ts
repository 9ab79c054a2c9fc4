export * from "../../../config/model/nodes/topology";
