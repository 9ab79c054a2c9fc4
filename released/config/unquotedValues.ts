export * from "../../config/file/unquotedValues";
