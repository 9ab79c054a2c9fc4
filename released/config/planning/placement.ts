export * from "../../../config/model/nodes/placement";
