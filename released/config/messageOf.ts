export * from "../../config/base/messageOf";
