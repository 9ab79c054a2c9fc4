export * from "../../config/sections/dns";
