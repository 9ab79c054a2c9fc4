import { signatureKey } from "../../../base/pulumi/engineValues";
import type { ExportedState } from "../../../base/pulumi/state";
import { withGeneration } from "../../stack/state/generation";

const withoutCiphertexts = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(withoutCiphertexts);
  if (typeof value !== "object" || value === null) return value;
  const isSecret = signatureKey in value;
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [
      key,
      isSecret && key === "ciphertext" ? "encrypted" : withoutCiphertexts(part),
    ]),
  );
};

/**
 * The parts of a state that are equal before and after an import. The import encrypts the secrets again and
 * drops pending operations. A changed secret still shows in the modification time of its resource.
 * The generation does not count.
 */
export const comparableState = (state: ExportedState): unknown =>
  withoutCiphertexts({
    ...withGeneration(state, 0).deployment,
    manifest: undefined,
    pending_operations: undefined,
  });
