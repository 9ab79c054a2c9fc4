import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { protectPrimaryIp } from "../../../../simulation/hetzner/primaryIps";
import { powerOn } from "../../../../simulation/hetzner/serverActions";
import { deleteServer, protectServer } from "../../../../simulation/hetzner/servers";
import { Store } from "../../../../simulation/store";

/*
 * `node start.js tests/drills/harness/runbooks/hcloud.ts <lab directory> <kind> <command> …`: replaces `hcloud` in drills. It
 * has only the commands of the runbooks.
 */

const [directory = "", ...args] = process.argv.slice(2);
const cloud = new HetznerCloud(new Store(directory));

function idOf(kind: "server" | "primary_ip", name: string): number {
  const found = cloud.all(kind).find((one) => one.name === name);
  if (found === undefined) throw new Error(`hcloud: ${kind} not found: ${name}`);
  return found.id;
}

const name = args[2] ?? "";
const [, label = "", value] =
  /^-l (.+?)=(\S+) -o noheader -o columns=name$/.exec(args.slice(2).join(" ")) ?? [];

function list(kind: "server" | "primary_ip" | "volume" | "image"): void {
  for (const one of cloud.all(kind)) if (one.labels[label] === value) console.log(one.name);
}

switch (
  value === undefined ? args.toSpliced(2, 1).join(" ") : `${args.slice(0, 2).join(" ")} by label`
) {
  case "server list by label":
    list("server");
    break;
  case "primary-ip list":
  case "primary-ip list by label":
    list("primary_ip");
    break;
  case "volume list":
    list("volume");
    break;
  case "image list snapshot":
    list("image");
    break;
  case "primary-ip update --auto-delete=false":
    cloud.change("primary_ip", Number(name), { autoDelete: false });
    break;
  case "server list":
    for (const server of cloud.all("server")) console.log(server.id, server.name, server.status);
    break;
  case "server describe":
    console.log(cloud.get("server", idOf("server", name)));
    break;
  case "server poweron":
    powerOn(cloud, idOf("server", name));
    break;
  case "server disable-protection delete rebuild":
    protectServer(cloud, idOf("server", name), { delete: false, rebuild: false });
    break;
  case "server delete":
    deleteServer(cloud, idOf("server", name));
    break;
  case "primary-ip disable-protection delete":
    protectPrimaryIp(cloud, idOf("primary_ip", name), false);
    break;
  default:
    throw new Error(`hcloud: unknown command: ${args.join(" ")}`);
}
