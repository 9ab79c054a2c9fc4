export * from "../../../config/model/apps/scaleToZero";
