export * from "../../../config/model/apps/containers";
