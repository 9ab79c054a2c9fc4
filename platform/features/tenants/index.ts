// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { admission } from "../admission";
import { metricsServer } from "../monitoring/images";
import { checkTenants } from "./check";
import { tenantConsequences } from "./consequences";
import { planTenants } from "./plan";
import { type Tenants, tenantsSchema, wantsMetrics } from "./schema";

const inPlace = { kind: "in place" } as const;
const quota = { ...inPlace, note: "A lower value stops no pod and deletes no volume." };
const prunes = { ...inPlace, note: "Flux deletes the objects that the new source lacks." };

/** Other people on the cluster, each in an isolated namespace. */
export const tenants: Feature<Tenants> = {
  title: "Tenants",
  schema: tenantsSchema,
  example: "- name: alice\n  memoryGiB: 1\n  storageGiB: 10\n  hostnames: [alice.example.net]\n",
  charts: [metricsServer],
  usesCharts: wantsMetrics,
  needs: [admission],
  role: "provider",
  changes: {
    tenants: { ...inPlace, note: "A removed tenant loses its access. Its namespace stays." },
    "tenants[].name": { ...inPlace, note: "Another name is another tenant." },
    "tenants[].memoryGiB": quota,
    "tenants[].cpuCores": quota,
    "tenants[].pods": quota,
    "tenants[].storageGiB": quota,
    "tenants[].metricsServer": inPlace,
    "tenants[].domain": inPlace,
    "tenants[].hostnames": inPlace,
    "tenants[].sharesCookies": inPlace,
    "tenants[].group": inPlace,
    "tenants[].site": { ...inPlace, note: "It applies to new pods. Volumes do not move." },
    "tenants[].gitlab": inPlace,
    "tenants[].gitlabAgentServer": inPlace,
    "tenants[].git.url": prunes,
    "tenants[].git.branch": prunes,
    "tenants[].git.path": prunes,
    "tenants[].git.hostKey": inPlace,
  },
  check: lazy(() => checkTenants),
  plan: lazy(() => planTenants),
  consequences: lazy(() => tenantConsequences),
};
