import type { types } from "@pulumi/kubernetes";
import type { Part, ValidFields } from "./fields";

type Selector = types.input.meta.v1.LabelSelector;
type Names = { matchName: string; matchPattern: string }[];

interface Peers {
  Endpoints: Selector[];
  Entities: string[];
  CIDR: string[];
  CIDRSet: { cidr: string; except: string[] }[];
}

type Rule<Direction extends string> = {
  [Key in keyof Peers as `${Direction}${Key}`]: Peers[Key];
} & {
  toPorts: {
    ports: { port: string; endPort: number; protocol: string }[];
    rules: { dns: Names; http: { host: string; method: string; path: string }[] };
  }[];
};

/** The fields that the program uses. Each is optional. */
interface Spec {
  description: string;
  endpointSelector: Selector;
  enableDefaultDeny: { ingress: boolean; egress: boolean };
  ingress: Rule<"from">[];
  ingressDeny: Rule<"from">[];
  egress: (Rule<"to"> & { toFQDNs: Names })[];
  egressDeny: Rule<"to">[];
}

/** A CiliumNetworkPolicy, for a plan or for `operatorObject`. A misspelt field of `spec` does not compile. */
export const ciliumPolicy = <Policy extends { readonly spec: object }>(
  policy: Policy & NoInfer<ValidFields<Policy["spec"], Spec>>,
): Policy & { apiVersion: string; kind: string } => ({
  apiVersion: "cilium.io/v2",
  kind: "CiliumNetworkPolicy",
  ...policy,
});

export type IngressRule = Part<Spec["ingress"][number]>;
export type EgressRule = Part<Spec["egress"][number]>;

/** A CiliumClusterwideNetworkPolicy, with `spec` or `specs`. */
export const clusterwidePolicy = <Policy extends object>(
  policy: Policy & NoInfer<ValidFields<Policy, { metadata: unknown; spec: Spec; specs: Spec[] }>>,
): Policy & { apiVersion: string; kind: string } => ({
  apiVersion: "cilium.io/v2",
  kind: "CiliumClusterwideNetworkPolicy",
  ...policy,
});
