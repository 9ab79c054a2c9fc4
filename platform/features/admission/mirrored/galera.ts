import { finding, type Parts, type Rule } from "../rule";

export const mariaDbResources = { group: "k8s.mariadb.com", resources: ["mariadbs"] } as const;

export const isGalera = ({ spec }: Parts): string => `${spec}.?galera.?enabled.orValue(false)`;

const replicas = ({ spec }: Parts): string => `int(${spec}.?replicas.orValue(1))`;

/** CEL for a number or a percentage of a disruption budget, in pods. */
const pods = (value: string, parts: Parts): string =>
  `(type(${value}) == string ? (int(${value}.replace('%', '')) * ${replicas(parts)} + 99) / 100 : int(${value}))`;

/** The operator's own budget keeps half of the members, rounded up. */
function evictions(parts: Parts): string {
  const budget = `${parts.spec}.podDisruptionBudget`;
  return `(!has(${budget}) ? ${replicas(parts)} / 2
    : has(${budget}.maxUnavailable) ? ${pods(`${budget}.maxUnavailable`, parts)}
    : ${replicas(parts)} - ${pods(`dyn(${budget}.?minAvailable.orValue(0))`, parts)})`;
}

/** The operator adds the anti-affinity unless the object has its own. */
const isKeptApart = ({ spec }: Parts): string => `(${spec}.?affinity.?podAntiAffinity.hasValue()
  ? ${spec}.affinity.podAntiAffinity.?requiredDuringSchedulingIgnoredDuringExecution.orValue([])
    .exists(term, term.topologyKey == 'kubernetes.io/hostname')
  : ${spec}.?affinity.?antiAffinityEnabled.orValue(false))`;

const galeraRule = (
  name: string,
  when: (parts: Parts) => string,
  text: string,
  fix: string,
): Rule => ({
  name,
  resources: [mariaDbResources],
  findings: (parts) => [finding(`${isGalera(parts)} && (${when(parts)})`, `'${text}'`)],
  fix,
});

/** Rules for a `MariaDB` with Galera. The pack's other replicated databases are Helm releases. */
export const galeraRules = (minimumMembers: number): readonly Rule[] => [
  galeraRule(
    "quorum-members-are-odd",
    (parts) => `${replicas(parts)} % 2 == 0 || ${replicas(parts)} < ${minimumMembers}`,
    `expected an odd number of at least ${minimumMembers} members`,
    `set replicas: ${minimumMembers}.`,
  ),
  galeraRule(
    "quorum-members-are-kept-apart",
    (parts) => `!${isKeptApart(parts)}`,
    "members may share a node",
    "set affinity.antiAffinityEnabled: true.",
  ),
  galeraRule(
    "disruption-budgets-keep-quorum",
    (parts) => `${evictions(parts)} > 1`,
    "a drain may evict several members at once",
    "set podDisruptionBudget.maxUnavailable: 1.",
  ),
  galeraRule(
    "replicated-data-is-local",
    ({ spec }) => `${spec}.?storage.?storageClassName.orValue('') != 'local-path'`,
    "its volumes are not on the disks of its nodes",
    "set storage.storageClassName: local-path.",
  ),
];
