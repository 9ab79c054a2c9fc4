export * from "../../config/sections/values/spellings";
