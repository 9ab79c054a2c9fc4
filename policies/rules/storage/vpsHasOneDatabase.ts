import { repositoryOf } from "../../read/images";
import { eachObject } from "../../read/kubernetesObjects";
import { classOf, eachClaim, mountedClaims } from "../../read/programClaims";
import { withClassPlaces } from "../../read/volumes/classes";
import { contentRule } from "../../engine/contentRule";
import { collectUnknowns } from "../../engine/unknown";
import { toText, valueAt } from "../../../config/base/values";
import { eachWorkload, someContainer, type Workload } from "../../read/workloads";

function isPostgres({ podSpec }: Workload): boolean {
  return someContainer(podSpec, (container) =>
    /(?:^|\/)(?:postgres(?:ql)?|pgvector)$/.test(repositoryOf(toText(valueAt(container, "image")))),
  );
}

/** Each database needs one of the few Hetzner volumes, and memory of a control plane. */
export const vpsHasOneDatabase = contentRule(
  {
    name: "vps-has-one-database",
    description: "At most one PostgreSQL server has a Hetzner volume.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps: "create a database and a user in the existing PostgreSQL server.",
    thresholds: {
      maximumDatabases: {
        type: "integer",
        minimum: 0,
        default: 1,
        description: "PostgreSQL servers that may have a Hetzner volume.",
      },
    },
  },
  ({ inputs }, { maximumDatabases }, report) => {
    withClassPlaces(inputs, (places) => {
      const isVps = (spec: unknown): boolean => places.get(classOf(spec) ?? "") === "vps";
      const found = new Map<string, string>();
      const note = inputs.flatMap((resource) => [
        () => {
          eachClaim(resource, ({ spec, workload, urn }) => {
            if (workload === undefined || !isVps(spec) || !isPostgres(workload)) return;
            found.set(workload.subject, urn);
          });
        },
        () => {
          eachWorkload(resource, (workload) => {
            const isMounting = mountedClaims(workload, inputs).some(({ spec }) => isVps(spec));
            if (isMounting && isPostgres(workload)) found.set(workload.subject, resource.urn);
          });
        },
        () => {
          eachObject(resource, (one) => {
            if (one.kind !== "Cluster" || one.group !== "postgresql.cnpg.io") return;
            const { subject, object } = one;
            const storageClassName = valueAt(object, "spec", "storage", "storageClass");
            if (isVps({ storageClassName })) found.set(subject, resource.urn);
          });
        },
      ]);
      collectUnknowns([
        () => {
          collectUnknowns(note);
        },
        () => {
          for (const [subject, urn] of [...found].slice(maximumDatabases)) {
            const actual = `is PostgreSQL number ${[...found.keys()].indexOf(subject) + 1} with a Hetzner volume`;
            report({ subject, actual, expected: `${maximumDatabases} at most`, urn });
          }
        },
      ]);
    });
  },
);
