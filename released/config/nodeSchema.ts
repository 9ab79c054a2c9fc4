export * from "../../config/sections/node";
