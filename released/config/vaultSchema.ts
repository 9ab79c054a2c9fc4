export * from "../../config/sections/vault";
