export { PulumiError, withFix } from "../../../config/base/pulumi/error";
