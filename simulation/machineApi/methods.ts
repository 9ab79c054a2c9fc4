import { posix } from "node:path";
import { parse } from "protobufjs";
import { minorDistance } from "../../base/versions";
import { VendorError } from "../vendorError";
import type { Caller, MachineOperations } from "./operations";
import { listResources } from "./resources";

/** An etcd member in the response of the Talos API. */
export interface ListedMember {
  /** 64 bits in hexadecimal. */
  readonly id: string;
  readonly name: string;
  readonly address: string;
}

/** Returns the etcd members, or undefined if etcd has no leader. */
export type Members = () => readonly ListedMember[] | undefined;

export interface MachineRequest {
  /** Such as `MachineService/Reset`. */
  readonly method: string;
  readonly body: Uint8Array;
  readonly caller: Caller;
  /** The node that the client named, which the response names too. */
  readonly hostname: string | undefined;
}

/** The messages of the Talos API that the gate, the commands and the runbooks use. */
const messages = parse(
  `
  syntax = "proto3";
  message ResetRequest { bool graceful = 1; bool reboot = 2; repeated Text partitions = 3; }
  message FileInfo { string name = 2; uint32 mode = 4; string relative_name = 9; }
  message Process { int32 pid = 1; string executable = 9; string args = 10; }
  message Processes { Metadata metadata = 1; repeated Process processes = 2; }
  message ProcessesResponse { repeated Processes messages = 1; }
  message WipeRequest { repeated Text devices = 1; }
  message Version { string tag = 1; string arch = 6; }
  message RemoveMemberRequest { uint64 member_id = 1; }
  message Text { string text = 1; }
  message LegacyPullRequest { string image = 2; }
  message PullRequest { string image = 3; }
  message InstallRequest { Text source = 2; }
  message InstallProgress { oneof response { int32 exit_code = 2; } }
  message InstallResponse { InstallProgress progress = 1; }
  message Data { bytes bytes = 2; }
  message Metadata { string hostname = 1; }
  message Member {
    uint64 id = 2;
    string hostname = 3;
    repeated string peer_urls = 4;
    repeated string client_urls = 5;
  }
  message Reply { Metadata metadata = 1; Version version = 2; repeated Member members = 3; }
  message Response { repeated Reply messages = 1; }
  `,
  { keepCase: true },
).root;

const chunkBytes = 2 ** 20;

function encode(name: string, message: object): Uint8Array {
  const type = messages.lookupType(name);
  return type.encode(type.fromObject(message)).finish();
}

const chunksOf = (file: Buffer): readonly Uint8Array[] =>
  Array.from({ length: Math.ceil(file.length / chunkBytes) }, (_, index) =>
    encode("Data", { bytes: file.subarray(index * chunkBytes, (index + 1) * chunkBytes) }),
  );

const textsOf = (list: unknown = []): readonly string[] =>
  (list as readonly { readonly text: string }[]).map(({ text }) => text);

function memberList(members: Members): readonly object[] {
  const current = members();
  if (current === undefined) throw new VendorError("etcdserver: no leader", "Unavailable");
  return current.map(({ id, name, address }) => ({
    id: BigInt(`0x${id}`).toString(),
    hostname: name,
    peer_urls: [`https://${address}:2380`],
    client_urls: [`https://${address}:2379`],
  }));
}

/** Executes a request, and returns the messages of its response. */
export async function execute(
  { method, body, caller, hostname }: MachineRequest,
  members: Members,
  operations: Partial<MachineOperations> = {},
): Promise<readonly Uint8Array[]> {
  const read = (type: string): Readonly<Record<string, unknown>> =>
    messages.lookupType(type).toObject(messages.lookupType(type).decode(body));
  const reply = (fields: object = {}): readonly Uint8Array[] => [
    encode("Response", {
      messages: [{ ...fields, ...(hostname !== undefined && { metadata: { hostname } }) }],
    }),
  ];
  const unimplemented = (): never => {
    throw new VendorError(`${method}: not simulated`, "Unimplemented");
  };
  const operation = <K extends keyof MachineOperations>(name: K): MachineOperations[K] =>
    operations[name] ?? unimplemented();
  const fileAt = (path: string) => {
    const file = (operation("system")(caller) ?? unimplemented()).files.get(path);
    if (file !== undefined) return file;
    throw new VendorError(`stat ${path}: no such file or directory`, "NotFound");
  };
  const isNewService = /^(Image|Lifecycle)Service/.test(method);
  if (isNewService && minorDistance("v1.13.0", operation("boot")(caller).version) < 0)
    unimplemented();

  switch (method) {
    case "MachineService/EtcdMemberList":
      return reply({ members: memberList(members) });
    case "MachineService/EtcdSnapshot":
      return chunksOf(await operation("etcdSnapshot")());
    case "MachineService/EtcdRemoveMemberByID":
      operation("removeMember")(
        caller,
        BigInt(String(read("RemoveMemberRequest")["member_id"])).toString(16),
      );
      return reply();
    case "MachineService/Reset": {
      const { graceful, reboot, partitions } = read("ResetRequest");
      operation("reset")(caller, {
        isGraceful: graceful === true,
        reboots: reboot === true,
        labels: textsOf(partitions),
      });
      return reply();
    }
    case "MachineService/Version":
      return reply({ version: { tag: operation("boot")(caller).version, arch: "amd64" } });
    case "MachineService/Read":
      if (read("Text")["text"] === "/proc/mounts") {
        const lines = operation("mountedVolumes")(caller).map(
          (name) =>
            `/dev/sdb /var/lib/kubelet/pods/0/volumes/kubernetes.io~csi/${name}/mount ext4\n`,
        );
        return chunksOf(Buffer.from(`proc /proc proc\n${lines.join("")}`));
      }
      if (read("Text")["text"] === "/proc/sys/kernel/random/boot_id")
        return chunksOf(Buffer.from(`${operation("boot")(caller).id}\n`));
      return chunksOf(Buffer.from(fileAt(String(read("Text")["text"])).content));
    case "MachineService/Processes": {
      const processes = (operation("system")(caller) ?? unimplemented()).processes.map(
        (process) => ({ ...process, executable: process.args.split(" ", 1)[0] }),
      );
      return [encode("ProcessesResponse", { messages: [{ processes }] })];
    }
    case "MachineService/List": {
      const root = String(read("Text")["text"]);
      const isMount = posix.dirname(root) === "/var/mnt";
      if (!isMount && root !== "/var/lib/etcd/member") {
        const { mode } = fileAt(root);
        return [encode("FileInfo", { name: root, mode, relative_name: posix.basename(root) })];
      }
      const names = isMount
        ? operation("volumeDirectories")(caller, root)
        : operation("hasEtcdData")(caller) && [];
      if (!names) throw new VendorError(`lstat ${root}: no such file or directory`);
      return [".", ...names].map((name) =>
        encode("FileInfo", { name: posix.join(root, name), relative_name: name }),
      );
    }
    case "/storage.StorageService/BlockDeviceWipe":
      operation("wipe")(caller, textsOf(read("WipeRequest")["devices"]));
      return [new Uint8Array()];
    case "/cosi.resource.State/List":
      return (
        listResources(body, {
          boot: () => operation("boot")(caller),
          peers: () => operation("peers")(caller),
          stage: () => operation("stage")(caller),
          hardware: (type) => operation("hardware")(caller, type),
          system: () => operations.system?.(caller),
        }) ?? unimplemented()
      );
    case "MachineService/ImagePull":
      operation("pull")(caller, String(read("LegacyPullRequest")["image"]));
      return reply();
    case "ImageService/Pull": {
      const image = String(read("PullRequest")["image"]);
      operation("pull")(caller, image);
      return [encode("Text", { text: image })];
    }
    case "MachineService/Upgrade":
      operation("upgrade")(caller, String(read("Text")["text"]));
      return reply();
    case "LifecycleService/Upgrade":
      operation("install")(
        caller,
        (read("InstallRequest")["source"] as { readonly text: string }).text,
      );
      return [encode("InstallResponse", { progress: { exit_code: 0 } })];
    case "MachineService/Reboot":
      operation("reboot")(caller);
      return reply();
    case "MachineService/Rollback":
      operation("rollback")(caller);
      return reply();
    default:
      return unimplemented();
  }
}
