export { secretVariable } from "../../../config/base/kubernetes/secretVariable";
