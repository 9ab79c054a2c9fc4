// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { checkRemoteAccess } from "./check";
import { planRemoteAccess } from "./plan";
import { namespace, type RemoteAccess, remoteAccessSchema, serverName } from "./schema";

const restarts = { kind: "in place", note: "The server restarts." } as const;
const onDevices = {
  kind: "in place",
  note: "Change it in the configuration of each device too.",
} as const;

/** WireGuard through the entry, to the applications with `access: home` and to the APIs of the cluster. */
export const remoteAccess: Feature<RemoteAccess> = {
  title: "Remote access",
  schema: remoteAccessSchema,
  example: "endpoint: vpn.example.org\n",
  charts: [],
  privileges: { namespaces: [namespace], privileged: [`${namespace}/${serverName}`] },
  publishedPorts: ({ port }) => [{ protocol: "udp", port, description: "WireGuard" }],
  changes: {
    "remoteAccess.endpoint": onDevices,
    "remoteAccess.port": onDevices,
    "remoteAccess.cidr": onDevices,
    "remoteAccess.proxmox": {
      kind: "in place",
      note: "Add a new address to `AllowedIPs` on the devices of administrators.",
    },
    "remoteAccess.nameservers": restarts,
    "remoteAccess.devices[].name": restarts,
    "remoteAccess.devices[].person": restarts,
    "remoteAccess.devices[].role": restarts,
    "remoteAccess.devices[].address": restarts,
    "remoteAccess.devices[].publicKey": restarts,
  },
  check: lazy(() => checkRemoteAccess),
  plan: lazy(() => planRemoteAccess),
};
