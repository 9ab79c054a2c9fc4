import { metadataDeny } from "../../../../components/hybridCluster/services/metadataPolicy";
import {
  type Json,
  numberAt,
  objectsAt,
  templateText,
  textAt,
  valueAt,
} from "../../../../base/json";
import type { Context } from "../../grounds/cilium/deployment";

const [cidr] = metadataDeny.egressDeny[0].toCIDR;
const egress = 1;
const denyFlag = 1;

/** Reads the policy of the metadata service from the BPF maps. No packet is sent to that address. */
export async function metadataIsDenied(context: Context): Promise<void> {
  const { stage } = context;
  for (const node of stage.nodes) {
    const identities = await stage.askAgent(node, "bpf ipcache list");
    const identity = Number(/identity=(\d+)/.exec(templateText(valueAt(identities, cidr)))?.[1]);
    const denies = (entry: Json): boolean =>
      numberAt(entry, "Key", "Identity") === identity &&
      numberAt(entry, "Key", "TrafficDirection") === egress &&
      numberAt(entry, "Key", "Nexthdr") === 0 &&
      (numberAt(entry, "Flags") & denyFlag) !== 0;
    const denying = objectsAt(await stage.askAgent(node, "bpf policy list"))
      .filter((map) => objectsAt(map, "Content").some(denies))
      .map((map) => Number(textAt(map, "EndpointID")));
    const pods = objectsAt(await stage.askAgent(node, "endpoint list")).filter((one) =>
      textAt(one, "status", "networking", "interface-name").startsWith("lxc"),
    );
    const verdicts = new Set(pods.map((one) => denying.includes(numberAt(one, "id"))));
    context.check(
      `the maps of ${pods.length} pods on ${node.name} deny the metadata service`,
      [...verdicts],
      [true],
    );
  }
}
