export * from "../../config/sections/values/schemaTree";
