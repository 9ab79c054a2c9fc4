import type { ResourceValidationArgs } from "@pulumi/policy";
import { repositoryOf } from "../../read/images";
import { eachObject } from "../../read/kubernetesObjects";
import { classOf, type ClassPlace, eachClaim, mountedClaims } from "../../read/programClaims";
import { withClassPlaces } from "../../read/volumes/classes";
import { contentRule } from "../../engine/contentRule";
import { collectUnknowns } from "../../engine/unknown";
import { toText, valueAt } from "../../../base/values";
import { eachWorkload, someContainer, type Workload } from "../../read/workloads";

const postgresImage = /(?:^|\/)(?:postgres(?:ql)?|pgvector)$/;

function isPostgres({ podSpec }: Workload): boolean {
  return someContainer(podSpec, (container) =>
    postgresImage.test(repositoryOf(toText(valueAt(container, "image")))),
  );
}

/** Calls `visit` for every PostgreSQL server with a Hetzner volume, once for each way in which it has one. */
function eachDatabaseAtHetzner(
  inputs: readonly ResourceValidationArgs[],
  places: ReadonlyMap<string, ClassPlace>,
  visit: (subject: string, urn: string) => void,
): void {
  const isAtHetzner = (claimSpec: unknown): boolean =>
    places.get(classOf(claimSpec) ?? "") === "vps";
  const byOwnClaim = (resource: ResourceValidationArgs): void => {
    eachClaim(resource, ({ spec, workload }) => {
      if (workload === undefined) return;
      if (isAtHetzner(spec) && isPostgres(workload)) visit(workload.subject, resource.urn);
    });
  };
  const byMountedClaim = (resource: ResourceValidationArgs): void => {
    eachWorkload(resource, (workload) => {
      const mountsVolume = mountedClaims(workload, inputs).some(({ spec }) => isAtHetzner(spec));
      if (mountsVolume && isPostgres(workload)) visit(workload.subject, resource.urn);
    });
  };
  const byOperator = (resource: ResourceValidationArgs): void => {
    eachObject(resource, (manifest) => {
      if (manifest.kind !== "Cluster" || manifest.group !== "postgresql.cnpg.io") return;
      const storageClassName = valueAt(manifest.object, "spec", "storage", "storageClass");
      if (isAtHetzner({ storageClassName })) visit(manifest.subject, resource.urn);
    });
  };
  collectUnknowns(
    inputs.flatMap((resource) =>
      [byOwnClaim, byMountedClaim, byOperator].map((search) => () => {
        search(resource);
      }),
    ),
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
      const urnsBySubject = new Map<string, string>();
      const findDatabases = (): void => {
        eachDatabaseAtHetzner(inputs, places, (subject, urn) => urnsBySubject.set(subject, urn));
      };
      const reportSurplus = (): void => {
        for (const [index, [subject, urn]] of [...urnsBySubject].entries()) {
          if (index < maximumDatabases) continue;
          const actual = `is PostgreSQL number ${index + 1} with a Hetzner volume`;
          report({ subject, actual, expected: `${maximumDatabases} at most`, urn });
        }
      };
      // An unknown value hides none of the databases that are known.
      collectUnknowns([findDatabases, reportSurplus]);
    });
  },
);
