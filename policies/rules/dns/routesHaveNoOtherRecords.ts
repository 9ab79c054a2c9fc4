import { isProgramResource } from "../../read/ancestry";
import { eachObject } from "../../read/kubernetesObjects";
import { releaseOf } from "../../read/releases";
import { programRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, toStrings, textOrEmpty, valueAt } from "../../../base/values";

const addressTypes = ["A", "AAAA", "ALIAS", "CNAME"];

/** A host name without its final dot. */
const hostOf = (name: string): string => name.toLowerCase().replace(/\.$/, "");

/** ExternalDNS changes no record that it did not create, so the host name keeps leading elsewhere. */
export const routesHaveNoOtherRecords = programRule(
  {
    name: "routes-have-no-other-records",
    description: "No static address record or CNAME of a zone has the host name of a route.",
    severity: "high",
    noAdmissionPolicy: "It needs other objects: the routes.",
    remediationSteps: "remove the record; ExternalDNS creates it from the route.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    const hosts = new Map<string, { subject: string; isOfProgram: boolean }>();
    const records: (() => void)[] = [];
    let hasExternalDns = false;
    const read = inputs.map((resource) => () => {
      if (releaseOf(resource)?.chartName === "external-dns") hasExternalDns = true;
      eachObject(resource, (manifest) => {
        const { kind, group, subject, object } = manifest;
        if (group === "gateway.networking.k8s.io" && kind.endsWith("Route")) {
          for (const host of toStrings(valueAt(object, "spec", "hostnames"))) {
            hosts.set(hostOf(host), { subject, isOfProgram: isProgramResource(resource) });
          }
        }
        if (group !== "dns.cav.enablers.ob" || !kind.endsWith("RRset")) return;
        records.push(() => {
          const type = valueAt(object, "spec", "type");
          const host = hostOf(textOrEmpty(valueAt(object, "spec", "name")));
          const route = hosts.get(host);
          if (route === undefined || !addressTypes.includes(String(type))) return;
          // The checks of the stack file compare its records with the model server, and allow a proxy.
          if (route.isOfProgram && isProgramResource(resource)) return;
          const actual = `has a record of type ${formatJson(type)} for ${host}, the host name of ${route.subject}`;
          report({ subject, actual, expected: "another name", urn: resource.urn });
        });
      });
    });
    collectUnknowns([
      () => {
        collectUnknowns(read);
      },
      () => {
        if (hasExternalDns) collectUnknowns(records);
      },
    ]);
  },
);
