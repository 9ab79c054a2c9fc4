import type { CustomObject } from "./live";

/** An `ExpansionTemplate` of expansion.gatekeeper.sh/v1beta1. */
export type ExpansionTemplate = CustomObject<{
  status: { byPod: { errors: { message: string }[] }[] };
}>;
