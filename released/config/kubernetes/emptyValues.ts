export { withoutEmptyValues } from "../../../config/base/kubernetes/emptyValues";
