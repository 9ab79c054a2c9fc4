export * from "../../config/sections/values/appCalls";
