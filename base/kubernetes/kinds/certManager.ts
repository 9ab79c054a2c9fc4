import type { Condition, CustomObject } from "./live";

/** A `Certificate` of cert-manager.io/v1. */
export type Certificate = CustomObject<{
  spec: {
    dnsNames: string[];
    issuerRef: { kind: string };
  };
  status: {
    conditions: Condition[];
    failedIssuanceAttempts: number;
    lastFailureTime: string;
    notAfter: string;
    renewalTime: string;
  };
}>;

/** A `Challenge` of acme.cert-manager.io/v1. */
export type Challenge = CustomObject<{
  spec: { dnsName: string };
  status: { reason: string };
}>;
