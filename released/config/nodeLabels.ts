export * from "../../config/model/nodes/labels";
