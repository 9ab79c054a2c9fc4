import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import * as http from "../../cli/base/http/request";
import { addressTowards, explainFailures } from "../../cli/deploy/adminAddress/diagnosis";
import {
  admits,
  changeAdminRules,
  readFirewall,
  withAdminChange,
} from "../../cli/deploy/adminAddress/firewall";
import { withAddressNote } from "../../cli/deploy/adminAddress/note";
import { askForChoice } from "../../cli/deploy/adminAddress/question";
import { withAdminCidr } from "../../cli/deploy/adminAddress/stackFileEdit";
import { connectionError } from "../../cli/health/doctor/reachability";
import {
  clientCertificate,
  type ClientCredentials,
} from "../../components/shared/certificates/clientCertificate";
import { validFor } from "../../components/shared/certificates/validity";
import { vpsFirewallRules } from "../../components/talosNode/machines/firewallRules";
import { probeApiServer } from "../../components/talosNode/gate/apiServer";
import { takeFailedConnections } from "../../components/shared/kubernetes/failedConnections";
import { callTalos } from "../../components/talosNode/gate/talosApi";
import { Connection } from "../../components/shared/kubernetes/connection";
import { simulatedVariable } from "../../config/run/simulatedRun";
import { HetznerCloud } from "../../simulation/hetzner/cloud";
import { createFirewall } from "../../simulation/hetzner/firewalls";
import type { FirewallRule } from "../../simulation/hetzner/objects";
import { certificateAuthority } from "../support/controlPlanes";
import { exampleText } from "../support/examples";
import { fakeContext, fakeMachine, hetznerAt } from "../support/runHybrid";
import { homeNode, vpsNode } from "../support/settings";
import { publicAddress, tokens, useWorld } from "./init/vendors";

/* `make drill NAME=admin-address` runs the commands. */

const world = useWorld();
const { signal } = new AbortController();
/** Nothing listens there. */
const server = "127.77.60.1";

afterEach(() => {
  jest.restoreAllMocks();
  takeFailedConnections();
});

describe("a failed connection", () => {
  const explained = (
    network: object,
    host: string,
    port: number,
    nodes = [vpsNode(), homeNode()],
  ) =>
    explainFailures(
      "main",
      { nodes, network: { adminCidrs: ["5.6.7.1/32"], kubernetesCidrs: [], ...network } as never },
      [{ host, port }],
      signal,
      world().env,
    );

  it("names the address of this machine if adminCidrs lacks it", async () => {
    expect(await explained({}, server, 6443)).toMatch(
      `hybrid:network.adminCidrs: expected the public address of this machine, ${publicAddress}, got 5.6.7.1/32`,
    );
    expect(await explained({ kubernetesCidrs: ["5.6.7.0/24"] }, server, 50000)).toBeDefined();
  });

  it("is not blamed on an address that the firewall admits", async () => {
    expect(
      await explained({ adminCidrs: ["2001:db8::/32", "5.6.7.0/24"] }, server, 50000),
    ).toBeUndefined();
    expect(await explained({ kubernetesCidrs: ["5.6.7.0/24"] }, server, 6443)).toBeUndefined();
  });

  it("needs no lookup if no firewall is in its way", async () => {
    expect(await explained({}, homeNode().address, 6443)).toBeUndefined();
    expect(await explained({}, server, 443)).toBeUndefined();
    expect(await explained({}, server, 6443, [homeNode()])).toBeUndefined();
    expect(world().requests).toEqual([]);
  });

  it.each<[string, string, NodeJS.ProcessEnv, number]>([
    ["a server on the internet", "5.6.7.1", {}, 1],
    ["a node of a lab", server, {}, 0],
    ["an address of the documentation", "203.0.113.9", {}, 0],
    ["simulated vendors", "5.6.7.1", { [simulatedVariable]: "true" }, 0],
    ["a lookup that is switched off", "5.6.7.1", { HYBRID_PUBLIC_ADDRESS_URL: "" }, 0],
  ])("with %s (%s, %j) asks the default service %d times", async (_, host, env, count) => {
    const send = jest.fn(() => Promise.reject(new Error("not sent")));
    await jest.isolateModulesAsync(async () => {
      jest.doMock("../../cli/base/http/request", () => ({ ...http, sendRequest: send }));
      const isolated = (await import("../../cli/deploy/adminAddress/diagnosis")).addressTowards;
      // The service of this test proves that no request leaves the process.
      await isolated([host], signal, world().env);
      expect([send.mock.calls.length, world().requests.length]).toEqual([1, 0]);
      jest.replaceProperty(process, "env", env);
      expect(await isolated([host], signal)).toBeUndefined();
    });
    jest.dontMock("../../cli/base/http/request");
    expect(send).toHaveBeenCalledTimes(count + 1);
  });

  it("is not explained by an answer that is no address", async () => {
    expect(
      await addressTowards([server], signal, { HYBRID_PUBLIC_ADDRESS_URL: world().hetzner }),
    ).toBeUndefined();
  });

  let credentials: ClientCredentials;
  beforeAll(async () => {
    credentials = await clientCertificate(await certificateAuthority(), "O=os:admin", validFor(60));
  });
  it.each<[string, number, () => Promise<unknown>]>([
    [
      "the Kubernetes client",
      6443,
      () =>
        new Connection(`https://${server}:6443`, {})
          .ask({ method: "GET", path: "/" })
          .catch(String),
    ],
    ["the probe of an API server", 6443, () => probeApiServer(server, credentials)],
    [
      "the Talos client",
      50000,
      () => callTalos(server, credentials, "/machine.MachineService/Version", new Uint8Array()),
    ],
    ["the doctor", 50000, () => connectionError(server, 50000)],
  ])("of %s is noted", async (_, port, connect) => {
    await connect();
    expect(takeFailedConnections()).toEqual([{ host: server, port }]);
  });

  it("ends the error or the output of any command", async () => {
    const directory = mkdtempSync(path.join(tmpdir(), "hybrid-address-"));
    writeFileSync(path.join(directory, "Pulumi.main.yaml"), exampleText("one-vps"));
    jest.replaceProperty(process, "env", world().env);
    const machine = fakeMachine();
    const command = fakeContext({ directory, stack: "main" }, machine);
    const connect = async (): Promise<number> => ((await connectionError(server, 6443)) ? 1 : 0);
    try {
      expect([await withAddressNote(command, () => 1), world().requests]).toEqual([1, []]);
      expect(await withAddressNote(command, connect)).toBe(1);
      expect(machine.printed.stderr).toContain(publicAddress);
      const failing = withAddressNote(fakeContext({ directory, stack: "" }), () =>
        connect().then(() => Promise.reject(new Error("no API"))),
      );
      await expect(failing).rejects.toThrow(
        /^no API\n\nhybrid:network.adminCidrs: .*hybrid up --stack main/,
      );
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});

it.each<[readonly string[], string, string, object | undefined]>([
  [
    ["1.1.1.1/32", "2001:db8::/32", "2.2.0.0/16"],
    "Replace 1.1.1.1/32 by",
    "yes",
    { replaced: "1.1.1.1/32" },
  ],
  [["1.1.1.1/32"], "[yes/add/no]", "add", {}],
  [["1.1.1.1/32"], "[yes/add/no]", "", undefined],
  [["2.2.0.0/16"], "Add 5.6.7.8/32", "y", {}],
  [["1.1.1.1/32", "3.3.3.3/32"], "[1/2/add/no]", "2", { replaced: "3.3.3.3/32" }],
  [["1.1.1.1/32", "3.3.3.3/32"], "[1/2/add/no]", "yes", undefined],
])(
  "with %j, the question has '%s', and the answer '%s' gives %j",
  async (cidrs, part, answer, choice) => {
    const machine = fakeMachine({ input: `${answer}\n` });
    const { terminal } = fakeContext({}, machine);
    expect(await askForChoice(terminal, cidrs, "5.6.7.8/32")).toEqual(choice);
    expect(machine.printed.stdout).toContain(part);
  },
);

it.each<[string, string | undefined, string | undefined]>([
  [" [1.1.1.1/32] # 1.1.1.1/32", "1.1.1.1/32", " [5.6.7.8/32] # 1.1.1.1/32"],
  [' [2.2.2.2, "1.1.1.1"]', "1.1.1.1/32", " [2.2.2.2, 5.6.7.8/32]"],
  [" [1.1.1.1/32] # home", undefined, " [1.1.1.1/32, 5.6.7.8/32] # home"],
  ["\n      - 1.1.1.1/32 # home", undefined, "\n      - 1.1.1.1/32 # home\n      - 5.6.7.8/32"],
  ["\r\n      - 1.1.1.1/32\r", undefined, "\r\n      - 1.1.1.1/32\r\n      - 5.6.7.8/32\r"],
  [" 1.1.1.1", "1.1.1.1/32", " 5.6.7.8/32"],
  [" 1.1.1.1", undefined, " [1.1.1.1, 5.6.7.8/32]"],
  [" &admins [1.1.1.1/32]", "1.1.1.1/32", undefined],
  [" [2.2.2.2/32]", "1.1.1.1/32", undefined],
])("adminCidrs:%j with the new address for %s is %j", (list, replaced, expected) => {
  const file = (text: string): string =>
    `# mine\nconfig:\n  hybrid:network:\n    adminCidrs:${text}\n    mtu: 1400\n`;
  expect(withAdminCidr(file(list), "5.6.7.8/32", replaced)).toBe(expected && file(expected));
});

it("changes only the sources of the two admin rules, at Hetzner and in the state", async () => {
  const rulesFor = (adminCidrs: string[]): readonly FirewallRule[] =>
    vpsFirewallRules({
      adminCidrs,
      publishedPorts: [{ protocol: "tcp", port: 443, description: "HTTPS" }],
    }).map((rule) => ({ port: null, destinationIps: [], ...rule }) as FirewallRule);
  const cloud = new HetznerCloud(world().store);
  const { id } = createFirewall(cloud, {
    name: "main",
    rules: rulesFor(["1.1.1.1/32", "2.2.0.0/16"]),
  });
  const project = hetznerAt(world().hetzner, tokens.hetzner);
  const firewall = await readFirewall(project, `${id}`);
  expect([admits(firewall, "2.2.3.4"), admits(firewall, "5.6.7.8")]).toEqual([true, false]);
  const change = { added: "5.6.7.8/32", removed: "1.1.1.1/32" };
  await changeAdminRules(project, `${id}`, change);
  expect(cloud.get("firewall", id).rules).toEqual(rulesFor(["5.6.7.8/32", "2.2.0.0/16"]));
  const stateWith = (...adminCidrs: string[]) => {
    const properties = { rules: rulesFor(adminCidrs) };
    const resources = [
      { urn: "cluster", type: "", inputs: { adminCidrs } },
      { urn: "firewall", type: "", parent: "cluster", inputs: properties, outputs: properties },
    ];
    return { deployment: { resources } };
  };
  expect(withAdminChange(stateWith("1.1.1.1/32", "2.2.0.0/16"), "firewall", change)).toEqual(
    stateWith("5.6.7.8/32", "2.2.0.0/16"),
  );
});
