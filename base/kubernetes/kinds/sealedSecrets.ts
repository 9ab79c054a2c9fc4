import type { CustomObject } from "./live";

/** A `SealedSecret` of bitnami.com/v1alpha1. */
export type SealedSecret = CustomObject<{
  spec: {
    /** The deprecated form, which seals the whole Secret as one value. */
    data: string;
    encryptedData: Record<string, string>;
  };
}>;
