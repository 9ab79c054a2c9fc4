export * from "../../config/sections/changeRules";
