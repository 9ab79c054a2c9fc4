export * from "../../config/sections/values/validParts";
