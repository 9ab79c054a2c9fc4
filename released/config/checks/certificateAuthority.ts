export * from "../../../config/checks/certificateAuthority";
