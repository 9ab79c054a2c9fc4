export * from "../../config/sections/certificates";
