export * from "../../config/sections/app";
