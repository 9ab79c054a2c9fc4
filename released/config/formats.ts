export * from "../../config/sections/values/formats";
