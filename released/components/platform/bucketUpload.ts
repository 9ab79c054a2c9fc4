export * from "../../../components/uploads/bucketUpload";
