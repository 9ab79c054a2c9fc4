export * from "../../config/sections/sharedStorage";
