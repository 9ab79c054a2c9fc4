/** Envoy adds it to each response of a pod, and to none of its own. */
export const upstreamHeader = "x-envoy-upstream-service-time";
