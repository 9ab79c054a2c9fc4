export {
  type ExportedState,
  isEmpty,
  outputsIn,
  parseState,
  pendingOperations,
  type StateResource,
  unwrapSecrets,
  withoutSecrets,
} from "../../../config/base/pulumi/state";
export { signatureKey } from "../../../config/base/pulumi/engineValues";
