import { checkChartValues } from "../../engine/chartValues";
import { releaseRule } from "../../engine/releaseRule";
import { nameList } from "../../engine/nameList";
import { toStrings } from "../../../base/values";

/**
 * A Service has an address inside the cluster. Without an owner id, ExternalDNS deletes records that it
 * did not create.
 */
export const recordsComeFromRoutes = releaseRule(
  {
    name: "records-come-from-routes",
    description:
      "ExternalDNS creates records only for routes and Ingresses, and changes only the records that it has created.",
    severity: "high",
    noAdmissionPolicy: "The API server gets Helm values only compressed in a Secret.",
    remediationSteps:
      "set `sources: [gateway-httproute]`, `policy`, `registry: txt`, `txtOwnerId` and `domainFilters`.",
    thresholds: {
      sources: nameList(
        "Sources that ExternalDNS may use.",
        "gateway-httproute",
        "gateway-grpcroute",
        "gateway-tlsroute",
        "ingress",
      ),
    },
  },
  (resource, { sources }, report) => {
    checkChartValues(resource, "external-dns", report, [
      {
        path: "sources",
        expected: sources.join(", "),
        isRight: (value) => {
          const own = toStrings(value);
          return own.length > 0 && own.every((source) => sources.includes(source));
        },
      },
      {
        path: "policy",
        expected: "sync, upsert-only or create-only",
        isRight: (value) => ["sync", "upsert-only", "create-only"].includes(String(value)),
      },
      { path: "registry", expected: "txt", isRight: (value) => value === "txt" },
      {
        path: "txtOwnerId",
        expected: "a name",
        isRight: (value) => typeof value === "string" && value !== "",
      },
      {
        path: "domainFilters",
        expected: "the zones",
        isRight: (value) => toStrings(value).length > 0,
      },
    ]);
  },
);
