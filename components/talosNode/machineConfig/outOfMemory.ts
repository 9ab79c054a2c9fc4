import type { NodeSettings } from "../../../config/sections/settings";
import type { TypedDocument } from "./document";

export interface OomConfig extends TypedDocument {
  readonly kind: "OOMConfig";
  readonly triggerExpression: string;
  readonly cgroupRankingExpression: string;
}

/**
 * Talos' own condition for stalled system services. Its second one, the pressure of the whole node, is left
 * out: one pod at its own limit meets it, and other pods would be killed.
 */
const triggerExpression = [
  "multiply_qos_vectors(d_qos_memory_full_total, {System: 8.0, Podruntime: 4.0}) > 3000.0",
  "multiply_qos_vectors(qos_memory_full_avg10, {System: 1.0, Podruntime: 1.0}) > 5.0",
  'time_since_trigger > duration("5s")',
].join(" && ");

/** The UID of a static pod is a hash without dashes. Only its memory above 2 GiB counts. */
const cgroupRankingExpression =
  "{Besteffort: 1.0, Burstable: 0.5, Guaranteed: 0.0, Podruntime: 0.0, System: 0.0}[class] * " +
  '(double(memory_current.orValue(0u)) - (path.matches("/pod[0-9a-f]+$") ? double(2u * GiB) : 0.0))';

/** By default, Talos kills only pods without a memory limit. On a control plane, these are the API server and the controllers. */
export const oomDocuments = ({ role }: Pick<NodeSettings, "role">): readonly OomConfig[] =>
  role === "controlplane"
    ? [{ apiVersion: "v1alpha1", kind: "OOMConfig", triggerExpression, cgroupRankingExpression }]
    : [];
