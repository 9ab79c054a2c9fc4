export * from "../../config/bucketSchema";
