import { createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { clientCertificate } from "../../components/shared/certificates/clientCertificate";
import { validFor } from "../../components/shared/certificates/validity";
import { reportWait, type TalosRequest } from "../../components/talosNode/machines/talosWait";
import type { MachineOperations } from "../../simulation/machineApi/operations";
import { listen, type Listener, serveMachineApi } from "../../simulation/machineApi/server";
import { certificateAuthority, ed25519, tls } from "../support/controlPlanes";

jest.mock("node:timers/promises", () => ({ setTimeout: jest.fn() }));

const address = `127.93.${process.pid % 250}.1`;
const authority = certificateAuthority(ed25519);
let listener: Listener | undefined;

afterEach(async () => {
  await listener?.close();
  listener = undefined;
  jest.restoreAllMocks();
});

async function serve(
  mode: "node" | "foreign" | "maintenance",
  { synced = true, healthy = true, hasData = false } = {},
): Promise<void> {
  const keys = tls(await (mode === "node" ? authority : certificateAuthority(ed25519)));
  const resources: Readonly<Record<string, object>> = {
    "TimeStatuses.v1alpha1.talos.dev": { node: { synced } },
    "Services.v1alpha1.talos.dev": { apid: { healthy: true }, cri: { healthy } },
  };
  const operations = {
    boot: () => ({ version: "v1.13.9" }),
    hardware: (_caller: unknown, type: string) => resources[type],
    hasEtcdData: () => hasData,
  } as unknown as MachineOperations;
  const ca = mode === "maintenance" ? undefined : keys.ca;
  listener = await serveMachineApi(
    address,
    { ...keys, ca },
    () => undefined,
    undefined,
    operations,
  );
}

/** The lines that a number of probes print. */
async function linesOf(
  probes: number,
  request: Partial<TalosRequest> = {},
): Promise<readonly string[]> {
  const lines: string[] = [];
  jest.spyOn(console, "error").mockImplementation((line: string) => void lines.push(line));
  let pauses = 0;
  jest
    .mocked(sleep)
    .mockImplementation(() =>
      (pauses += 1) > probes ? Promise.reject(new Error("end")) : Promise.resolve(),
    );
  const credentials = await clientCertificate(await authority, "O=os:admin", validFor(600));
  const whole: TalosRequest = {
    nodeName: "n-0",
    vendor: "proxmox",
    step: "bootstrap",
    address,
    credentials,
    ...request,
  };
  await expect(reportWait(whole, new AbortController().signal)).rejects.toThrow("end");
  return lines;
}

it("prints nothing for a state that one probe has found", async () => {
  expect(await linesOf(1)).toEqual([]);
});

it("reports a closed port once, as normal during a boot", async () => {
  expect(await linesOf(5)).toEqual([
    expect.stringMatching(
      `^n-0: waiting for Talos at ${address}: .*ECONNREFUSED.* normal while a node boots`,
    ),
  ]);
});

it("names the settings of the vendor if nothing answers", async () => {
  listener = await listen(createServer(), address, 50000);
  expect(await linesOf(2, { vendor: "hetzner" })).toEqual([
    expect.stringMatching(/nothing answers \(no response.*adminCidrs/),
  ]);
});

it("reports another service at the address in one line", async () => {
  const other = createServer((socket) =>
    socket.on("error", () => undefined).end("HTTP/1.1 400 Bad Request\r\n\r\n"),
  );
  listener = await listen(other, address, 50000);
  expect(await linesOf(2)).toEqual([
    expect.stringMatching(/^.*: TLS: .*check the node's address.*$/),
  ]);
});

it.each([
  ["maintenance", {}, /Talos answers in maintenance mode/],
  ["foreign", {}, /another Talos cluster.*\. Fix: check the address/],
  ["node", { synced: false }, /time is not in sync yet.*port 123.*nameservers/],
  ["node", { healthy: false }, /bootstrap is not available yet/],
  ["node", { hasData: true }, /bootstrapped before.*hybrid recover/],
  ["node", {}, /answers as a node of this cluster.*no_proxy/],
] as const)("tells a %s with %j from the others", async (mode, state, line) => {
  await serve(mode, state);
  expect(await linesOf(4)).toEqual([expect.stringMatching(line)]);
});

it("takes the data of etcd for a cause only at the bootstrap", async () => {
  await serve("node", { hasData: true });
  expect(await linesOf(2, { step: "kubeconfig" })).toEqual([
    expect.stringContaining("answers as a node"),
  ]);
});
