export * from "../../config/spellings";
