export * from "../../config/sections/settings";
