import { X509Certificate } from "node:crypto";
import { pemOf } from "./secrets";
import type { Machine, MachineVendor } from "../machine";
import { reaches, type MeshMember } from "../network/kubeSpan";
import { type Network, readNetwork } from "../network/network";
import type { Store } from "../store";
import { TalosFaults } from "./faults";
import { type InstalledMachine, recordsOf } from "./records";
import { connectionError, rpcError } from "./rpcError";

const apiPort = 50000;

/** Client credentials for the Talos API, base64-encoded PEM. */
export interface ClientConfiguration {
  readonly caCertificate: string;
  readonly clientCertificate: string;
  readonly clientKey: string;
}

/** Target of a request to the Talos API. */
export interface Target {
  /** Address of the target machine. */
  readonly node: string;
  /** Address that the client connects to. The machine there forwards requests for other nodes. */
  readonly endpoint: string;
  readonly client: ClientConfiguration;
}

/** A connected machine. Without a record, it is in maintenance mode and requires no credentials. */
export interface Connection {
  readonly machine: Machine;
  readonly record?: InstalledMachine;
}

export const hasApi = ({ running, waitsFor = [] }: InstalledMachine): boolean =>
  running.role === "controlplane" || !waitsFor.includes("apid");

const refusedAt = (address: string): Error =>
  connectionError(
    `Error while dialing: dial tcp ${address}:${apiPort}: connect: connection refused`,
  );

const hostOf = (address: string): string => address.replace(/:\d+$/, "");

/**
 * Connects to a machine.
 *
 * @throws VendorError with the client's message, and the simulated reason
 */
export function connect(
  store: Store,
  vendors: readonly MachineVendor[],
  { node, endpoint, client }: Target,
): Connection {
  const network = readNetwork(store, vendors);
  const connected = connectionTo(store, network, hostOf(endpoint));
  if (connected.record === undefined) {
    if (hostOf(node) === hostOf(endpoint)) return connected;
    throw rpcError("Unimplemented", "a machine in maintenance mode does not forward requests");
  }
  authenticate(connected.record, client);
  if (hostOf(node) === hostOf(endpoint)) return connected;
  return forwardedConnection(store, network, connected.machine, hostOf(node));
}

function connectionTo(store: Store, network: Network, address: string): Connection {
  const machine = network.machineAt(address);
  const reason =
    machine === undefined
      ? `no machine has the address ${address}`
      : network.unreachableReason("operator", machine, { protocol: "tcp", port: apiPort });
  if (machine === undefined || reason !== undefined) {
    const dial = `Error while dialing: dial tcp ${address}:${apiPort}: i/o timeout`;
    const error = connectionError(dial);
    error.message += ` (lab: ${reason ?? ""})`;
    throw error;
  }
  const record = recordsOf(store).machines.get(machine.id);
  const isClosed =
    record === undefined
      ? new TalosFaults(store).take("maintenanceRefused", machine.name)
      : !hasApi(record);
  if (isClosed) throw refusedAt(address);
  return { machine, ...(record && { record }) };
}

function forwardedConnection(
  store: Store,
  network: Network,
  via: Machine,
  node: string,
): Connection {
  const { machines } = recordsOf(store);
  const member = (machine: Machine | undefined): MeshMember | undefined => {
    const running = machine && machines.get(machine.id)?.running;
    return machine && running && { machine, ...running };
  };
  const [from, to] = [member(via), member(network.machineAt(node))];
  const record = to && machines.get(to.machine.id);
  if (!from || !to || !record || !reaches(network, from, to, apiPort)) {
    throw connectionError(`Error while dialing: dial tcp ${node}:${apiPort}: i/o timeout`);
  }
  if (!hasApi(record)) throw refusedAt(node);
  return { machine: to.machine, record };
}

function authenticate({ running }: InstalledMachine, client: ClientConfiguration): void {
  const handshake = (cause: string): Error =>
    connectionError(`authentication handshake failed: ${cause}`);
  if (client.caCertificate !== running.osAuthority) {
    throw handshake(
      "tls: failed to verify certificate: x509: certificate signed by unknown authority",
    );
  }
  const authority = new X509Certificate(pemOf(client.caCertificate));
  const certificate = new X509Certificate(pemOf(client.clientCertificate));
  if (!certificate.verify(authority.publicKey)) {
    throw handshake("remote error: tls: unknown certificate authority");
  }
  if (certificate.validToDate.getTime() < Date.now()) {
    throw handshake("remote error: tls: expired certificate");
  }
}
