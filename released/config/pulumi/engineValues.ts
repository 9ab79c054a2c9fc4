export { maskedSecret, unknownValue } from "../../../config/base/pulumi/engineValues";
