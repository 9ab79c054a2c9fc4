interface NeedlessRead {
  readonly rule: RegExp;
  /** Type of the resource, inputs or outputs, path. */
  readonly kind: RegExp;
  readonly why: string;
}

/** Properties that may be unknown without a report, because another rule or value covers them. */
const needless: readonly NeedlessRead[] = [
  {
    rule: /^(?!nodes-are-labelled)/,
    kind: /^talos:machine\/configurationApply:ConfigurationApply inputs configPatches(\.\*)?$/,
    why: "who asks for labels alone leaves it to nodes-are-labelled-with-their-site to say so",
  },
  {
    rule: /^(kube-span-port-is-open|servers-are-behind-managed-firewalls)$/,
    kind: /^hcloud:index\/server:Server outputs firewallIds/,
    why: "which firewalls an id comes from is known before the id is",
  },
  {
    rule: /^(?!privileged-namespaces)/,
    kind: /^kubernetes:.* inputs metadata(\.(name|namespace))?$/,
    why: "it names the object in messages; who decides by it says that it is unknown",
  },
  {
    rule: /^(?!volumes-are-retained|storage-stays-on-one-site)/,
    kind: /^kubernetes:helm\.sh\/v3:Release inputs values(\.storageClass.*)?$/,
    why: "which classes there are is read for their site; rules about classes say what they lack",
  },
  {
    rule: /^(?!claims-per-site|claims-keep-agreed)/,
    kind: /:PersistentVolumeClaim inputs spec\.resources| inputs (spec\.s|values\.server\.dataS)torage\.size$/,
    why: "these volumes are not at Hetzner, and the rules about sizes say what they lack",
  },
  {
    rule: /./,
    kind: /:PersistentVolumeClaim inputs metadata\.annotations$/,
    why: "the class in the spec counts until the update knows the former annotation for it",
  },
  {
    rule: /^(hetzner-volumes-|claims-per-site|claims-have)/,
    kind: /:GatewayClassPatch inputs spec$/,
    why: "a GatewayClass has no volumes",
  },
  {
    rule: /^(hetzner-volumes-|claims-per-site|claims-have)/,
    kind: /^kubernetes:helm\.sh\/v3:Release inputs namespace$/,
    why: "the volumes of these charts are not at Hetzner, so they need no allowance",
  },
  {
    rule: /./,
    kind: /^kubernetes:core\/v1:ConfigMap inputs (apiVersion|kind|metadata\.annotations(\..+)?)$/,
    why: "only the search for unknown names passes over them",
  },
  {
    rule: /^secrets-come-from-components$/,
    kind: /^kubernetes:core\/v1:Secret inputs (data|stringData)/,
    why: "an unknown value comes from a resource, not from the sources",
  },
  {
    rule: /^load-balancers-are-served$/,
    kind: /^kubernetes:helm\.sh\/v3:Release inputs values\./,
    why: "an unknown value is a text of a resource, and no type of a Service",
  },
  {
    rule: /^nodes-reach-host-ports$/,
    kind: /^kubernetes:|^hybrid:cluster:TalosNode outputs (address|hostname)$/,
    why: "host-access-is-allowlisted lists unknown ports, and no resolver names an address before it exists",
  },
  {
    rule: /^(overrides-keep-the-cluster-working|cluster-endpoint-is-kube-prism)$/,
    kind: /^hybrid:cluster:TalosNode outputs address$/,
    why: "no override can name an address that Hetzner has yet to assign",
  },
  {
    rule: /^kubeconfig-leads-to-vps$/,
    kind: /^pulumi:providers:kubernetes inputs kubeconfig/,
    why: "no first preview knows the program's own kubeconfig, and the update checks it",
  },
  {
    rule: /^monthly-cost-/,
    kind: /^hcloud:index\/server:Server outputs publicNets/,
    why: "an address that may not be there is counted",
  },
  {
    rule: /^monthly-cost-/,
    kind: /^kubernetes:\S+ inputs /,
    why: "the allowances bound the cost of claims, and no controller of this program orders a load balancer",
  },
];

export const isNeedless = (rule: string, kind: string): boolean =>
  needless.some((entry) => entry.rule.test(rule) && entry.kind.test(kind));
