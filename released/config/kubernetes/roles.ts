export { boundRole, rbacGroup } from "../../../config/base/kubernetes/roles";
