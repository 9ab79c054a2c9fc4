import type { JsonObject } from "../../../../base/json";
import { randomNumbers } from "../../harness/randomNumbers";

export interface GeneratedNode {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly JsonObject[];
  readonly serverType: "cx23" | "cx33";
  readonly maxPods: number;
}

export interface GeneratedPods {
  readonly name: string;
  readonly namespace: string;
  readonly replicas: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly spec: JsonObject;
}

export interface GeneratedCase {
  readonly id: string;
  readonly nodes: readonly GeneratedNode[];
  readonly workloads: readonly GeneratedPods[];
  /** Of the claim `id` in the namespace `a`, whose volume is on the first node. */
  readonly accessMode: string;
}

export const host = "kubernetes.io/hostname";
const required = "requiredDuringSchedulingIgnoredDuringExecution";

/** Nodes and workloads for a seed. The label `case` keeps those of different seeds apart in one cluster. */
export function generatedCase(seed: number): GeneratedCase {
  const [random, id] = [randomNumbers(seed), `case-${seed}`];
  const pick = <T>(...all: readonly T[]): T => all[Math.floor(random() * all.length)] as T;
  const oneOf = pick<JsonObject>;
  const maybe = (share: number, fields: JsonObject): JsonObject => (random() < share ? fields : {});
  const some = <T>(most: number, make: (index: number) => T): T[] =>
    Array.from({ length: 1 + Math.floor(random() * most) }, (_, index) => make(index));
  const [app, topologyKey] = [
    () => pick("web", "db"),
    () => pick(host, host, host, "zone", "none"),
  ];
  const effect = (): string => pick("NoSchedule", "NoExecute", "PreferNoSchedule");
  const expression = (key: string, value: string): JsonObject =>
    oneOf(
      { key, operator: pick("In", "NotIn"), values: [value] },
      { key, operator: pick("Exists", "DoesNotExist") },
    );
  const nodeTerm = (): JsonObject =>
    oneOf(
      { matchExpressions: some(2, () => expression("rank", "1")) },
      { matchExpressions: [{ key: "rank", operator: pick("Gt", "Lt"), values: ["2"] }] },
      {
        matchFields: [{ key: "metadata.name", operator: pick("In", "NotIn"), values: [`${id}-0`] }],
      },
      {},
    );
  const podTerm = (): JsonObject => ({
    topologyKey: topologyKey(),
    ...maybe(0.9, {
      labelSelector: oneOf(
        {},
        { matchLabels: { app: app() } },
        { matchExpressions: [expression("app", app())] },
      ),
      ...maybe(0.3, {
        [pick("matchLabelKeys", "mismatchLabelKeys")]: [pick("tier", "tier", "none")],
      }),
    }),
    ...maybe(0.2, { namespaces: [pick("a", "b")] }),
    ...maybe(0.2, {
      namespaceSelector: oneOf(
        {},
        { matchLabels: { [pick("team", "kubernetes.io/metadata.name")]: pick("a", "b") } },
      ),
    }),
  });
  const container = (name: string, share: number): JsonObject => ({
    name,
    image: "registry.example.org/app:1.0.0",
    ...maybe(share, {
      resources: {
        [pick("requests", "limits")]: oneOf(
          { memory: pick("64Mi", "1Gi", "1637Mi", "2G", "5Gi", "12Gi") },
          { cpu: pick("100m", "0.65", "1", "3") },
          { cpu: "500m", memory: "1Gi" },
        ),
      },
    }),
  });
  const relation = (): JsonObject =>
    oneOf(
      { affinity: { podAffinity: { [required]: [podTerm()] } } },
      {
        topologySpreadConstraints: [
          {
            maxSkew: 1,
            topologyKey: topologyKey(),
            labelSelector: {},
            whenUnsatisfiable: pick("DoNotSchedule", "ScheduleAnyway"),
          },
        ],
      },
      { volumes: [{ name: "data", persistentVolumeClaim: { claimName: id } }] },
    );
  const rareField = (): JsonObject =>
    oneOf(
      { schedulerName: pick("other", "default-scheduler") },
      { schedulingGates: [{ name: "example.org/gate" }] },
      { resourceClaims: [{ name: "device", resourceClaimName: "none" }] },
      { runtimeClassName: "tolerant" },
      { nodeName: "" },
      {
        containers: [
          {
            ...container("main", 0),
            resources: {
              limits: oneOf({ "example.org/device": "1" }, { "ephemeral-storage": "1Ti" }),
            },
          },
        ],
      },
      {
        containers: [container("main", 0)],
        initContainers: [],
        resources: { [pick("requests", "limits")]: { memory: "3Gi" } },
      },
      {
        containers: [{ ...container("main", 0), ports: [{ containerPort: 80 }] }],
        hostNetwork: true,
      },
    );
  const podSpec = (): JsonObject => ({
    nodeSelector: { case: id, ...maybe(0.1, oneOf({ rank: "1" }, { zone: `${id}-a` })) },
    affinity: {
      ...maybe(0.2, { nodeAffinity: { [required]: { nodeSelectorTerms: some(2, nodeTerm) } } }),
      ...maybe(0.4, { podAntiAffinity: { [required]: some(2, podTerm) } }),
    },
    ...maybe(0.5, {
      tolerations: [
        {
          ...oneOf(
            { key: pick("", "own", "other"), operator: "Exists" },
            { key: "own", value: pick("a", "b") },
          ),
          ...maybe(0.4, { effect: effect() }),
        },
      ],
    }),
    containers: [
      {
        ...container("main", 0.4),
        ...maybe(0.15, {
          ports: [
            {
              containerPort: 80,
              hostPort: 80,
              protocol: pick("TCP", "UDP"),
              hostIP: pick("", "127.0.0.1", "127.0.0.2"),
            },
          ],
        }),
      },
    ],
    ...maybe(0.15, {
      initContainers: some(2, (index) => ({
        ...container(`init-${index}`, 1),
        ...maybe(0.5, { restartPolicy: "Always" }),
      })),
    }),
    ...maybe(0.2, rareField()),
    ...maybe(0.3, relation()),
  });
  return {
    id,
    accessMode: pick("ReadWriteOnce", "ReadWriteOncePod", "ReadWriteMany"),
    nodes: some(4, (index) => ({
      name: `${id}-${index}`,
      labels: {
        case: id,
        zone: `${id}-${pick("a", "b")}`,
        ...(random() < 0.8 && { rank: pick("1", "3", "1.5", "") }),
      },
      taints: random() < 0.25 ? [{ key: "own", value: "a", effect: effect() }] : [],
      serverType: pick("cx23", "cx33"),
      maxPods: random() < 0.1 ? 2 : 110,
    })),
    workloads: some(3, (index) => ({
      name: `${id}-${index}`,
      namespace: pick("a", "a", "b"),
      replicas: pick(1, 1, 2, 3),
      labels: { app: app(), tier: pick("x", "y") },
      spec: podSpec(),
    })),
  };
}
