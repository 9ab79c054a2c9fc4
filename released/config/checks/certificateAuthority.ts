export * from "../../../config/checks/common/certificateAuthority";
