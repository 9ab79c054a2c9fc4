export * from "../../config/file/stackText";
export { leafPaths } from "../../config/file/changedValues";
export { namespace } from "../../config/file/stackKeys";
export { decodeText } from "../../config/file/yamlText";
export { type ParsedStackFile } from "../../config/file/parsedStackFile";
