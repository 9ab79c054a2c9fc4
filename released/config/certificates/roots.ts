export * from "../../../config/certificates/roots";
