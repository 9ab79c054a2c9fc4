import { createSocket } from "node:dgram";
import { once } from "node:events";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { run } from "../../grounds/daemons/command";
import { type Image, newImage } from "../../grounds/daemons/registry/image";
import { openRouter, routerAddress } from "../../grounds/qemu/router";
import { installerImage } from "./installer";
import { builtFile, talosTool } from "./programs";
import { serveRegistry } from "./registry";

/** The node pulls every image from the drill. */
export const mirrorDocument = {
  apiVersion: "v1alpha1",
  kind: "RegistryMirrorConfig",
  name: "*",
  endpoints: [{ url: `http://${routerAddress}` }],
  skipFallback: true,
} as const;

/** One image for both services: the real etcd, and a kubelet that only answers Talos's health check. */
async function serviceImage(hasEtcd: boolean): Promise<Image> {
  const files = "/run/image";
  const programs = `${files}/usr/local/bin`;
  mkdirSync(programs, { recursive: true });
  if (hasEtcd) copyFileSync(talosTool("etcd"), `${programs}/etcd`);
  copyFileSync(builtFile("busybox"), `${files}/busybox`);
  writeFileSync(`${files}/healthz`, "ok");
  const kubelet = "#!/busybox sh\nexec /busybox httpd -f -p 127.0.0.1:10248 -h /\n";
  writeFileSync(`${programs}/kubelet`, kubelet);
  await run("tar", ["-cf", `${files}.tar`, "--mode=755", "-C", files, "."]);
  return newImage(readFileSync(`${files}.tar`));
}

let timeRequests = 0;

/** How often a node has got the time. */
export const timeRequestCount = (): number => timeRequests;

/** SNTP (RFC 4330), without NTS: as a router that intercepts NTP. */
async function serveTime(): Promise<void> {
  const millisecondsBefore1970 = 2_208_988_800_000;
  const socket = createSocket("udp4", (request, { port, address }) => {
    const now = (BigInt(Date.now() + millisecondsBefore1970) << 32n) / 1_000n;
    const answer = Buffer.alloc(48);
    // Version 4 and mode "server", stratum, poll interval, precision.
    answer.set([0x24, 1, 6, 0xf6]);
    request.copy(answer, 24, 40, 48);
    for (const at of [16, 32, 40]) answer.writeBigUInt64BE(BigInt.asUintN(64, now), at);
    socket.send(answer, port, address);
    timeRequests += 1;
  });
  await once(socket.bind(123, routerAddress), "listening");
}

/** While `talosctl reset` waits, it connects without a pause, and takes half of the emulated processor. */
const connectionLimit = `table ip lan {
  chain output {
    type filter hook output priority 0
    tcp flags == syn limit rate over 5/second drop
  }
}
`;

/** Creates the node's LAN in the drill's namespace. Every name resolves to the router, which has no other link. Without etcd, the node unpacks less. */
export async function openLan(hasEtcd = true): Promise<void> {
  await openRouter(["--no-resolv", "--local=/#/", `--address=/#/${routerAddress}`]);
  await run("nft", [connectionLimit]);
  await serveTime();
  const image = await serviceImage(hasEtcd);
  const installer = await installerImage(builtFile("busybox"));
  await serveRegistry(routerAddress, (repository) =>
    repository.startsWith("metal-installer/") ? installer : image,
  );
}
