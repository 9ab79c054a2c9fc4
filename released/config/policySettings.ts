export * from "../../config/sections/policy";
