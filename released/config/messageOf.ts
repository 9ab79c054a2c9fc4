export * from "../../config/messageOf";
