import { eachObject } from "../../read/kubernetesObjects";
import { eachClass } from "../../read/programClaims";
import { objectRule } from "../../engine/contentRule";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, valueAt } from "../../../config/base/values";

/** With `Delete`, a deleted claim or database takes its data with it. */
export const volumesAreRetained = objectRule(
  {
    name: "volumes-are-retained",
    description: "Volumes remain when their claim, database or cluster is deleted.",
    severity: "critical",
    remediationSteps:
      "set `reclaimPolicy: Retain` on classes, `whenDeleted` and `whenScaled` to Retain, and `deleteProtection: true` on Hetzner volumes.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const expect = (
      one: { readonly subject: string },
      what: string,
      value: unknown,
      isRight: boolean,
    ): void => {
      if (isRight) return;
      const { subject } = one;
      report({ subject, actual: `${what} is ${formatJson(value)}`, expected: "Retain" });
    };
    collectUnknowns([
      () => {
        eachClass(resource, (made) => {
          // No patch can change it.
          if (made.isPatch) return;
          const { reclaimPolicy } = made;
          expect(made, "reclaimPolicy", reclaimPolicy, reclaimPolicy === "Retain");
        });
      },
      () => {
        eachObject(resource, (one) => {
          const { kind, group, object } = one;
          if (kind === "PersistentVolume") {
            // The default of a volume that no driver creates is Retain.
            const policy = valueAt(object, "spec", "persistentVolumeReclaimPolicy") ?? "Retain";
            expect(one, "persistentVolumeReclaimPolicy", policy, policy === "Retain");
          }
          const isMariaDb = kind === "MariaDB" && group === "k8s.mariadb.com";
          if (!isMariaDb && kind !== "StatefulSet") return;
          const at = isMariaDb
            ? ["storage", "pvcRetentionPolicy"]
            : ["persistentVolumeClaimRetentionPolicy"];
          collectUnknowns(
            ["whenDeleted", "whenScaled"].map((key) => () => {
              const value = valueAt(object, "spec", ...at, key);
              // The default of both is Retain.
              expect(one, key, value, value === undefined || value === "Retain");
            }),
          );
        });
      },
      () => {
        if (resource.type !== resourceType.volume) return;
        if (resource.props["deleteProtection"] === true || resource.opts.protect) return;
        const subject = `volume '${resource.name}'`;
        report({ subject, actual: "can be deleted", expected: "deleteProtection: true" });
      },
    ]);
  },
);
