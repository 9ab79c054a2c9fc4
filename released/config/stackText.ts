export * from "../../config/stackText";
export { leafPaths } from "../../config/changedValues";
export { namespace } from "../../config/stackKeys";
export { decodeText } from "../../config/yamlText";
export { type ParsedStackFile } from "../../config/parsedStackFile";
