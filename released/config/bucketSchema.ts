export * from "../../config/sections/bucket";
