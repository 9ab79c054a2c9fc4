export * from "../../../../config/sections/values/recordValues";
