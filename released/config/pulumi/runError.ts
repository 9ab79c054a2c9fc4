export { RunError } from "../../../config/base/pulumi/runError";
