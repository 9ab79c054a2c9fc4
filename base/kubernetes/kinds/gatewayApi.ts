import type { Condition, CustomObject } from "./live";

/* The kinds of gateway.networking.k8s.io/v1. */

export type GatewayClass = CustomObject<{
  status: { conditions: Condition[] };
}>;

export type Gateway = CustomObject<{
  spec: {
    gatewayClassName: string;
    listeners: { name: string; hostname: string }[];
  };
  status: {
    conditions: Condition[];
    listeners: { name: string; conditions: Condition[] }[];
  };
}>;

export type HttpRoute = CustomObject<{
  spec: {
    hostnames: string[];
    parentRefs: { name: string; namespace: string; sectionName: string }[];
    rules: { backendRefs: { kind: string; name: string; namespace: string }[] }[];
  };
  status: {
    parents: { conditions: Condition[] }[];
  };
}>;
