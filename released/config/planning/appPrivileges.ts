export * from "../../../config/planning/appPrivileges";
