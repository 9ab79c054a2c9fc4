export * from "../../config/sections/values/serverTypes";
