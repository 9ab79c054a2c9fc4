import { stringify } from "yaml";
import type { EncodedCredentials } from "./credentials";

export interface TalosconfigArgs {
  readonly clusterName: string;
  /** Addresses of control planes that `talosctl` connects to. */
  readonly endpoints: readonly string[];
  /** Default targets of commands without `--nodes`. */
  readonly nodes: readonly string[];
}

/** @returns YAML with the administrator's key: a secret */
export const talosconfig = (
  { clusterName, endpoints, nodes }: TalosconfigArgs,
  { caCertificate, clientCertificate, clientKey }: EncodedCredentials,
): string =>
  stringify({
    context: clusterName,
    contexts: {
      [clusterName]: {
        endpoints,
        nodes,
        ca: caCertificate,
        crt: clientCertificate,
        key: clientKey,
      },
    },
  });
