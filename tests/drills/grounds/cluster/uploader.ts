import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { messageOf } from "../../../../base/messageOf";
import { imageIdOf } from "../../../../simulation/hetzner/catalogue";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { createServer, deleteServer } from "../../../../simulation/hetzner/servers";
import { Store } from "../../../../simulation/store";
import { VendorError } from "../../../../simulation/vendorError";
import { registeredSchematics } from "./imageFactory";

/*
 * `node start.js tests/drills/grounds/cluster/uploader.ts <lab directory> upload …`: replaces hcloud-upload-image 1.5.0 in drills.
 * Like the real one, it reads the token only from HCLOUD_TOKEN, gives its labels also to the temporary server and
 * SSH key, removes both after an error, and removes nothing after a signal. With SLOW_DOWNLOAD, it stays in step 7.
 */

const [directory = "", ...args] = process.argv.slice(2);

const step = (number: number, title: string): void => {
  process.stdout.write(`\x1b[1m# Step ${number}: ${title}\x1b[0m\x1b[2;90m run-id=0\x1b[0m\n`);
};

function parseArguments() {
  const text = { type: "string", default: "" } as const;
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      "image-url": text,
      architecture: text,
      compression: text,
      description: text,
      labels: text,
      location: { type: "string", default: "fsn1" },
    },
  });
  if (positionals.join(" ") !== "upload") throw new Error(`unknown command "${positionals[0]}"`);
  if (values.architecture !== "x86")
    throw new Error(`unknown architecture "${values.architecture}"`);
  return values;
}

async function upload(cloud: HetznerCloud): Promise<void> {
  const options = parseArguments();
  const name = `hcloud-upload-image-${randomBytes(4).toString("hex")}`;
  const given = options.labels.split(",").map((label) => label.split("=") as [string, string]);
  const labels = { "apricote.de/created-by": "hcloud-upload-image", ...Object.fromEntries(given) };
  step(1, "Generating SSH Key");
  const key = cloud.request("create_ssh_key", () => cloud.add("ssh_key", { name, labels }));
  let serverId: number | undefined;
  try {
    step(2, "Creating Server");
    const { location } = options;
    const imageId = imageIdOf(cloud, "ubuntu-24.04");
    serverId = createServer(cloud, { name, labels, location, imageId, serverType: "cx23" }).id;
    step(7, "Downloading image and writing to disk");
    if (process.env["SLOW_DOWNLOAD"]) await sleep(600_000);
    const [, schematic = ""] =
      /^https:\/\/factory\.talos\.dev\/image\/(\w+)\/v[\d.]+\/hcloud-amd64\.raw\.xz$/.exec(
        options["image-url"],
      ) ?? [];
    if (
      registeredSchematics(cloud.store).get(schematic) === undefined ||
      options.compression !== "xz"
    ) {
      throw new Error("failed to download and write the image: Process exited with status 1");
    }
    step(9, "Creating Image");
    const created = new Date().toISOString();
    cloud.add("image", { name: options.description, labels, created, sizeGb: 0.1 });
  } finally {
    if (serverId !== undefined) deleteServer(cloud, serverId);
    cloud.delete("ssh_key", key.id);
  }
}

async function main(): Promise<void> {
  if (args.includes("--version")) console.log("hcloud-upload-image version 1.5.0");
  else await upload(new HetznerCloud(new Store(directory), process.env["HCLOUD_TOKEN"] ?? ""));
}

main().catch((error: unknown) => {
  const code = error instanceof VendorError ? ` (${error.code})` : "";
  process.stderr.write(`\x1b[1;31mError: failed to upload the image: ${messageOf(error)}${code}\n`);
  process.exitCode = 1;
});
