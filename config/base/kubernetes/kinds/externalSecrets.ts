import type { Condition, CustomObject } from "./live";

/** An `ExternalSecret` of external-secrets.io/v1. */
export type ExternalSecret = CustomObject<{
  spec: { secretStoreRef: { name: string } };
  status: { conditions: Condition[] };
}>;
