import { eachObject } from "../../read/kubernetesObjects";
import { powerDnsSettings } from "../../read/powerDns";
import { resourceRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, valueAt } from "../../../base/values";

const isYes = (value: string): boolean => /^(?:yes|on|true|1)$/i.test(value);
const isSet = (value: string): boolean => value !== "";

/** Settings of zone transfers, with their old names. */
const transfers: Readonly<Record<string, (value: string) => boolean>> = {
  "disable-axfr": (value) => !isYes(value),
  "allow-axfr-ips": isSet,
  "also-notify": isSet,
  "only-notify": isSet,
  "allow-notify-from": isSet,
  "trusted-notification-proxy": isSet,
  primary: isYes,
  master: isYes,
  secondary: isYes,
  slave: isYes,
  autosecondary: isYes,
  superslave: isYes,
};

/** All name servers use the same database, so no zone needs a transfer. */
export const zonesAreNotTransferred = resourceRule(
  {
    name: "zones-are-not-transferred",
    description: "Zones are native, without AXFR and NOTIFY.",
    severity: "high",
    remediationSteps:
      "set `disable-axfr=yes`, remove roles and notifications, and set the kind Native on the zone.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    collectUnknowns([
      () => {
        for (const { subject, settings } of powerDnsSettings(resource)) {
          for (const [key, isTransfer] of Object.entries(transfers)) {
            const value = settings.get(key);
            if (value === undefined || !isTransfer(value)) continue;
            report({
              subject: subject(),
              actual: `${key} is '${value}'`,
              expected: "no transfers",
            });
          }
        }
      },
      () => {
        eachObject(resource, (manifest) => {
          if (manifest.group !== "dns.cav.enablers.ob" || !manifest.kind.endsWith("Zone")) return;
          const zoneKind = valueAt(manifest.object, "spec", "kind");
          if (zoneKind === "Native") return;
          report({
            subject: manifest.subject,
            actual: `kind is ${formatJson(zoneKind)}`,
            expected: "Native",
          });
        });
      },
    ]);
  },
);
