export { scriptFile } from "../../../config/base/kubernetes/scriptFile";
