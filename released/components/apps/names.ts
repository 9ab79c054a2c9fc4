export * from "../../../components/workloads/appNames";
export { fileKey, filesName, programSecret, volumeName } from "../../../config/model/apps/names";
