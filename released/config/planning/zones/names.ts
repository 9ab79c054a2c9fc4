export * from "../../../../config/sections/values/dnsNames";
