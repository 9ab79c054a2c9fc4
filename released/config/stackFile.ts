export {
  StackFileError,
  stackNames,
  readStackFileAt,
  readStackFile,
} from "../../config/file/stackFile";
