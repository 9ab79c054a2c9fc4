export * from "../../config/sections/inference";
