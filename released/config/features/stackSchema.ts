export * from "../../../config/sections/stackSchema";
