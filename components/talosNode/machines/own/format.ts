import { randomBytes } from "node:crypto";
import { parse } from "protobufjs";
import { textAt } from "../../../../base/json";
import type { ClientCredentials } from "../../../shared/certificates/clientCertificate";
import { listResources } from "../../gate/machineState";
import { callTalos } from "../../gate/talosApi";
import type { Disk } from "./hardware";

/*
 * Talos formats a disk only for a volume of its machine config. In the mode `try`, it does not store that config, and
 * returns to the former one by itself. A reboot and each `hybrid up` also end the order.
 */

const request = parse(
  `
  syntax = "proto3";
  message Duration { int64 seconds = 1; }
  message Request { bytes data = 1; int32 mode = 4; Duration timeout = 6; }
  `,
).root.lookupType("Request");

const tryMode = 4;

/** Talos must start within this time. It finishes a formatting that it has started. */
const orderSeconds = 30;

/**
 * The running machine config, which has the cluster's keys.
 *
 * @returns undefined while it has an order to format. Talos would return to that config after a second order, and keep it
 */
export async function configWithoutOrder(
  address: string,
  credentials: ClientCredentials,
): Promise<string | undefined> {
  const configs = await listResources(address, credentials, "config", "MachineConfigs.config", 60);
  const text = textAt(
    configs.find(({ id }) => id === "v1alpha1"),
    "text",
  );
  if (text === "") throw new Error("Talos reports no machine config");
  return /hybrid-disk-[\da-f]{8}/.test(text) ? undefined : text;
}

/** Orders one partition with XFS on a wiped disk. @returns its label, which no machine config will name again */
export async function orderFormat(
  address: string,
  credentials: ClientCredentials,
  config: string,
  { device, bytes }: Disk,
): Promise<string> {
  const name = `hybrid-disk-${randomBytes(4).toString("hex")}`;
  const match = `!system_disk && disk.dev_path == ${JSON.stringify(`/dev/${device}`)} && disk.size == ${bytes}u`;
  const provisioning = { diskSelector: { match }, minSize: "100MiB" };
  const order = { apiVersion: "v1alpha1", kind: "UserVolumeConfig", name, provisioning };
  const data = Buffer.from(`${config}\n---\n${JSON.stringify(order)}\n`);
  const body = request.encode({ data, mode: tryMode, timeout: { seconds: orderSeconds } }).finish();
  const response = await callTalos(
    address,
    credentials,
    "/machine.MachineService/ApplyConfiguration",
    body,
    60,
  );
  // The further lines can quote the machine config.
  if ("detail" in response) throw new Error(response.detail.split("\n")[0]);
  return `u-${name}`;
}
