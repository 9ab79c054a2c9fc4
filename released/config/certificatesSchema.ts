export * from "../../config/certificatesSchema";
