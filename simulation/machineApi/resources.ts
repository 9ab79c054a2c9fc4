import { parse } from "protobufjs";
import { stringify } from "yaml";
import type { Specs } from "../own/hardware";
import type { BootedSystem } from "../talos/bootedSystem";
import type { Boot } from "../talos/records";
import type { PeerStatus } from "./operations";

/** The messages of the resource API that `talosctl get` uses. */
const messages = parse(
  `
  syntax = "proto3";
  message ListRequest { string namespace = 1; string type = 2; }
  message Metadata { string namespace = 1; string type = 2; string id = 3; string version = 4; string phase = 6; }
  message Spec { bytes proto_spec = 1; string yaml_spec = 2; }
  message Resource { Metadata metadata = 1; Spec spec = 2; }
  message ListResponse { Resource resource = 1; }
  message Definition { string type = 1; string namespace = 3; repeated string all_aliases = 5; }
  `,
  { keepCase: true },
).root;

const definitionType = "ResourceDefinitions.meta.cosi.dev";
const extensions = {
  type: "ExtensionStatuses.runtime.talos.dev",
  namespace: "runtime",
  all_aliases: ["extensions"],
} as const;
const peerStatuses = {
  type: "KubeSpanPeerStatuses.kubespan.talos.dev",
  namespace: "kubespan",
  all_aliases: ["kubespanpeerstatuses"],
} as const;
const machineStatuses = {
  type: "MachineStatuses.runtime.talos.dev",
  namespace: "runtime",
  all_aliases: ["machinestatus"],
} as const;

interface Sources {
  readonly boot: () => Boot;
  readonly peers: () => readonly PeerStatus[];
  readonly stage: () => string;
  readonly hardware: (type: string) => Specs | undefined;
  readonly system: () => BootedSystem | undefined;
}

const encode = (name: string, message: object): Uint8Array =>
  messages.lookupType(name).encode(message).finish();

const response = (
  namespace: string,
  type: string,
  id: string,
  spec: object,
  version = 1,
): Uint8Array =>
  encode("ListResponse", {
    resource: { metadata: { namespace, type, id, version: `${version}`, phase: "running" }, spec },
  });

/**
 * The response to a request for a list of resources. Only the stage, KubeSpan's peers, the hardware of existing
 * machines, those of `BootedSystem` and the extensions are simulated, and of the extensions only the one that names the schematic.
 *
 * @returns undefined for any other type
 */
export function listResources(
  body: Uint8Array,
  { boot, peers, stage, hardware, system }: Sources,
): readonly Uint8Array[] | undefined {
  const request = messages.lookupType("ListRequest");
  const { namespace = "", type = "" } = request.toObject(request.decode(body)) as Record<
    string,
    string
  >;
  if (type === definitionType) {
    return [extensions, peerStatuses, machineStatuses].map((definition) =>
      response("meta", definitionType, definition.type.toLowerCase(), {
        proto_spec: encode("Definition", definition),
      }),
    );
  }
  if (type === peerStatuses.type || type === "KubeSpanPeerSpecs.kubespan.talos.dev") {
    return peers().map(({ label, state, allowedIPs }, index) =>
      response(peerStatuses.namespace, type, `key-${index}`, {
        yaml_spec: stringify(type === peerStatuses.type ? { label, state } : { label, allowedIPs }),
      }),
    );
  }
  if (type === machineStatuses.type) {
    const spec = { yaml_spec: stringify({ stage: stage() }) };
    return [response(machineStatuses.namespace, machineStatuses.type, "machine", spec)];
  }
  if (type !== extensions.type) {
    const ofSystem = system()?.resources[type.replace(/\.talos\.dev$/, "")];
    if (ofSystem !== undefined)
      return Object.entries(ofSystem).map(([id, { version, spec }]) =>
        response(namespace, type, id, { yaml_spec: stringify(spec) }, version),
      );
    const specs = hardware(type);
    return (
      specs &&
      Object.entries(specs).map(([id, spec]) =>
        response(namespace, type, id, { yaml_spec: stringify(spec) }),
      )
    );
  }
  const { schematic } = boot();
  if (!schematic) return [];
  const status = { image: "0.sqsh", metadata: { name: "schematic", version: schematic } };
  return [response(extensions.namespace, extensions.type, "0", { yaml_spec: stringify(status) })];
}
