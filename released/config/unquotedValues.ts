export * from "../../config/unquotedValues";
