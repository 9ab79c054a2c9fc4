export * from "../../../components/platform/bucketUpload";
