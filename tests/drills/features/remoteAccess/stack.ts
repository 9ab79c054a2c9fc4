import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { textAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import { type Example, ofKind, renderExample } from "../../grounds/cilium/example";
import { plannedNodes } from "../../grounds/cilium/nodes";
import { run } from "../../grounds/daemons/command";
import { administrator, router } from "../../grounds/daemons/mesh/network";
import { exampleText } from "../../../support/examples";
import { extended } from "../../../../cli/stack/context";
import { withSection } from "../../../../cli/stack/featureCommand";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import { stateText } from "../../../support/fakePulumi";
import { fakeContext, fakeMachine } from "../../../support/runHybrid";
import { addDevice } from "../../../../platform/features/remoteAccess/command";
import { namespace } from "../../../../platform/features/remoteAccess/schema";

export const shapes = ["hybrid", "one-vm"] as const;
export type Shape = (typeof shapes)[number];

const directory = "/run/project";
const stackFile = `${directory}/Pulumi.drill.yaml`;
export const folderOf = (device: string): string => `${directory}/keys/devices/drill/${device}`;
export const proxmox = { address: "192.168.1.2", name: "pve.example.net" } as const;

const image = "image: example.org/app:1";

const stackText = (shape: Shape): string => `${exampleText(shape)
  .replace(/^ *hybrid:gateway:[^]*/m, "")
  .replace("203.0.113.7", administrator.address)
  .replace(`//${proxmox.address}`, `//${proxmox.name}`)}
  hybrid:gateway: { ${shape === "one-vm" ? "address: 192.168.1.80" : ""} }
  hybrid:dns:
    ${shape === "one-vm" ? `target: ${router.address}` : ""}
    provider: { name: cloudflare, zones: [example.org] }
  hybrid:apps:
    - { name: blog, site: home, ${image}, port: 8080, hostname: blog.example.org }
    - { name: media, ${image}, port: 8080, hostname: media.home.example.org, access: home }
    - name: mqtt
      ${image}
      access: home
      ports: [{ port: 1883, publish: 1884 }, { port: 5683, protocol: udp, publish: true }, { port: 9001 }]
  hybrid:remoteAccess:
    ${shape === "one-vm" ? `endpoint: ${router.address}` : ""}
    proxmox: [${proxmox.address}]
`;

/** Edits the stack file. Only the network and the applications get a pod from the stage. */
export async function render(
  shape: Shape,
  edit = (text: string): string => text,
): Promise<Example> {
  const text = edit(readFileSync(stackFile, "utf8"));
  writeFileSync(stackFile, text);
  const example = await renderExample(shape, root, text);
  const workloads = example.workloads.filter(({ id }) =>
    /^(kube-system\/(cilium|coredns)|(home-access|blog|media|mqtt)\/)/.test(id),
  );
  return { ...example, workloads };
}

/** Writes the stack file, and adds the devices by the command. @returns its report for each */
export async function createProject(shape: Shape): Promise<ReadonlyMap<string, string>> {
  mkdirSync(directory);
  writeFileSync(stackFile, stackText(shape));
  const example = await render(shape);
  const secret = ofKind(example, "Secret").find(
    ({ metadata }) => metadata["namespace"] === namespace,
  );
  const publicKey = (await run("wg", ["pubkey"], textAt(secret, "stringData", "private"))).trim();
  const nodes = plannedNodes(example).map(({ site, address }) => ({ site, address }));
  const reports = new Map<string, string>();
  for (const [name, role] of Object.entries({ laptop: "admin", friend: "user", lost: "admin" })) {
    const outputs = { nodes, remoteAccess: { publicKey } };
    const state = stateText([{ urn: "urn", type: resourceType.stack, outputs }]);
    const machine = fakeMachine({ programs: { pulumi: () => ({ stdout: state }) }, answers: [] });
    const input = { args: [name], options: { role, person: undefined } };
    const context = extended(fakeContext({ directory, stack: "drill" }, machine), input);
    await withSection("remoteAccess", addDevice).run(context);
    reports.set(name, machine.printed.stdout.trimEnd());
  }
  return reports;
}
