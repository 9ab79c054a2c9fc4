/** The highest weight of a backend. Cilium joins the backends of equal matches, and Envoy needs a sum below 2^32. */
export const highestWeight = 1_000;
