import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { hostname, tmpdir } from "node:os";
import path from "node:path";
import { withBootstrap } from "../../../cli/deploy/recovery/bootstrap";
import { kubernetesAuthority } from "../../../cli/deploy/recovery/machineSecrets";
import {
  importCandidates,
  importFileFor,
  missingProviders,
  type PreviewStep,
} from "../../../cli/stack/state/candidates";
import { unknownValue } from "../../../base/pulumi/engineValues";
import { removeCorruptAttributes, unlock } from "../../../cli/stack/state/lock";
import { isRepeated } from "../../../cli/stack/state/stateEdits";
import type { ExportedState } from "../../../base/pulumi/state";
import { fakePulumi, stateText } from "../../support/fakePulumi";
import { hetznerAt } from "../../support/runHybrid";

const step = (type: string, inputs: Record<string, unknown>, op = "create"): PreviewStep => ({
  op,
  urn: `urn:pulumi:prod::hybrid::parent$${type}::res`,
  newState: { type, inputs },
});

describe("a resource that a preview would create", () => {
  it.each([
    ["hcloud:index/server:Server", { name: "n" }, { by: "name", collection: "servers", name: "n" }],
    [
      "proxmoxve:index/vmLegacy:VmLegacy",
      { nodeName: "atlas", vmId: 2_101 },
      { by: "id", id: "atlas/2101" },
    ],
    [
      "proxmoxve:user/token:Token",
      { userId: "csi@pve", tokenName: "csi" },
      { by: "id", id: "csi@pve!csi" },
    ],
    [
      "talos:machine/bootstrap:Bootstrap",
      { node: "10.0.0.1" },
      { by: "bootstrap", node: "10.0.0.1" },
    ],
  ])("of the type %s can exist already, and is found by its inputs", (type, inputs, lookup) => {
    expect(importCandidates([step(type, inputs)])).toMatchObject([{ name: "res", lookup }]);
  });

  it.each([
    ["an update", step("hcloud:index/server:Server", { name: "n" }, "update")],
    [
      "a resource that exists only in the state",
      step("random:index/randomPassword:RandomPassword", {}),
    ],
    [
      "a disk image, which the provider overwrites",
      step("proxmoxve:download/file:File", { nodeName: "atlas", fileName: "t.qcow2" }),
    ],
    [
      "a bootstrap without a known address",
      step("talos:machine/bootstrap:Bootstrap", { node: unknownValue }),
    ],
  ])("is not searched for %s", (_, previewStep) => {
    expect(importCandidates([previewStep])).toEqual([]);
  });

  it("keeps its known inputs, without placeholders", () => {
    const inputs = {
      name: "n",
      publicNets: [{ ipv4: unknownValue }],
      userData: "[secret]",
      backups: true,
    };
    const [found] = importCandidates([step("hcloud:index/server:Server", inputs)]);
    expect(found?.inputs).toEqual({ name: "n", backups: true });
  });

  it("needs its provider for the import", () => {
    const providers = ["hcloud", "proxmoxve", "talos"].map((name) =>
      step(`pulumi:providers:${name}`, {}),
    );
    const existing = step("pulumi:providers:hcloud", {}, "same");
    expect(missingProviders([...providers, existing])).toEqual([
      "urn:pulumi:prod::hybrid::parent$pulumi:providers:hcloud::res",
      "urn:pulumi:prod::hybrid::parent$pulumi:providers:proxmoxve::res",
    ]);
  });

  it("is imported with its parent components, the outermost first", () => {
    const [found] = importCandidates([
      step("proxmoxve:index/roleLegacy:RoleLegacy", { roleId: "csi" }),
    ]);
    if (found === undefined) throw new Error("expected a candidate");
    const component = { type: "hybrid:x:Y", component: true };
    const file = {
      nameTable: { lab: "urn" },
      resources: [
        { ...component, name: "inner", parent: "outer" },
        { ...component, name: "outer", parent: "lab" },
        { ...component, name: "other" },
        { type: found.type, name: "resRole", logicalName: "res", id: "?", parent: "inner" },
        { type: found.type, name: "another", id: "?" },
      ],
    };
    const { resources, nameTable } = importFileFor(file, new Map([[found, "csi"]]));
    expect(nameTable).toEqual({ lab: "urn" });
    expect(resources.map(({ name, id }) => [name, id])).toEqual([
      ["outer", undefined],
      ["inner", undefined],
      ["resRole", "csi"],
    ]);
  });
});

describe("the bootstrap of a running cluster", () => {
  const bootstrapType = "talos:machine/bootstrap:Bootstrap";
  const urn = `urn:pulumi:prod::hybrid::parent$${bootstrapType}::res`;
  const [candidate] = importCandidates([step(bootstrapType, { node: "10.0.0.1" })]);
  const encrypted = { clientKey: { ciphertext: "v1:x" } };
  const secrets = {
    urn: "s",
    type: "talos:machine/secrets:Secrets",
    outputs: {
      clientConfiguration: encrypted,
      machineSecrets: { certs: { k8s: { cert: Buffer.from("PEM").toString("base64") } } },
    },
  };
  const other = { urn: "b", type: "x", inputs: { a: 1 } };

  it("is written into the state with the credentials of the machine secrets", () => {
    if (candidate === undefined) throw new Error("expected a candidate");
    const state = { deployment: { resources: [{ ...secrets, provider: "talos::1" }] } };
    const newState = { type: bootstrapType, custom: true, provider: `other::${unknownValue}` };
    const id = "machine_bootstrap";
    const { deployment } = withBootstrap(state, [{ op: "create", urn, newState }], candidate, id);
    const inputs = { node: "10.0.0.1", clientConfiguration: encrypted };
    const outputs = { ...inputs, id, endpoint: "10.0.0.1", __meta: '{"schema_version":"1"}' };
    expect(deployment.resources[1]).toEqual({
      ...newState,
      urn,
      id,
      inputs,
      outputs,
      provider: "talos::1",
    });
  });

  it("is checked against the Kubernetes authority of the machine secrets", () => {
    expect(kubernetesAuthority([other, secrets])).toBe("PEM");
    expect(kubernetesAuthority([other])).toBeUndefined();
    expect(kubernetesAuthority([])).toBeUndefined();
  });
});

describe("the Hetzner API", () => {
  const requests: { url: string | undefined; authorization: string | undefined }[] = [];
  const server = createServer(({ url, headers: { authorization } }, response) => {
    requests.push({ url, authorization });
    response.statusCode = authorization === "Bearer good" ? 200 : 401;
    response.end(
      JSON.stringify({ servers: url?.endsWith("=existing") === true ? [{ id: 7 }] : [] }),
    );
  });
  let endpoint: string;

  beforeAll(async () => {
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
  });
  afterAll(() => server.close());

  it("finds a resource by its name", async () => {
    const find = hetznerAt(endpoint, "good").findId;
    expect(await find("servers", "existing")).toBe(7);
    expect(await find("servers", "not existing")).toBeUndefined();
    expect(requests.at(-1)).toEqual({
      url: "/v1/servers?name=not%20existing",
      authorization: "Bearer good",
    });
  });

  it("reports an endpoint that does not respond", async () => {
    const closed = createServer().listen(0, "127.0.0.1");
    await once(closed, "listening");
    const address = `http://127.0.0.1:${(closed.address() as AddressInfo).port}`;
    closed.close();
    await once(closed, "close");
    await expect(hetznerAt(address, "good").findId("servers", "existing")).rejects.toThrow(
      /^\S+ does not respond: .*ECONNREFUSED.* Fix: curl /,
    );
  });

  it("rejects a wrong token, and the error names the secret", async () => {
    await expect(hetznerAt(endpoint, "bad").findId("servers", "existing")).rejects.toThrow(
      "got HTTP 401. Fix: check hybrid:hcloudToken",
    );
  });
});

describe("attribute files of a state", () => {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-recover-test-"));
  afterAll(() => {
    rmSync(directory, { recursive: true });
  });

  it("are removed if they are incomplete", () => {
    const stacks = path.join(directory, ".pulumi", "stacks", "hybrid");
    mkdirSync(stacks, { recursive: true });
    for (const [name, text] of Object.entries({
      "a.json": "",
      "a.json.attrs": "",
      "b.json.attrs": "{}",
      "c.json.attrs": '{"user',
    })) {
      writeFileSync(path.join(stacks, name), text);
    }
    const removed = removeCorruptAttributes(`file://${directory}`).map((file) =>
      path.basename(file),
    );
    expect([...removed].sort()).toEqual(["a.json.attrs", "c.json.attrs"]);
    expect(existsSync(path.join(stacks, "a.json"))).toBe(true);
    expect(removeCorruptAttributes("s3://bucket")).toEqual([]);
  });
});

describe("the lock of a run", () => {
  const deadPid = 2 ** 22 + 1;
  const engine = (holder: string) => {
    const commands: string[] = [];
    let isLocked = true;
    const pulumi = fakePulumi(([command = ""]) => {
      commands.push(command);
      if (command === "stack") return { stdout: stateText([]) };
      if (command === "cancel") isLocked = false;
      const stderr = `error: the stack is currently locked by 1 lock(s).\n  x: created by ${holder}`;
      return command === "refresh" && isLocked ? { code: 1, stderr } : {};
    });
    return { pulumi, commands };
  };

  it("is removed if its process ran on this machine and no longer exists", async () => {
    const { pulumi, commands } = engine(`me@${hostname()} (pid ${deadPid}) at noon`);
    expect((await unlock(pulumi, "s3://b")).done).toEqual(["removed the lock of a killed run"]);
    expect(commands).toEqual(["stack", "refresh", "cancel", "refresh"]);
  });

  it.each([
    ["still runs", `me@${hostname()} (pid ${process.pid}) at noon`],
    ["ran on another machine", `me@elsewhere (pid ${deadPid}) at noon`],
  ])(
    "is kept if its process %s, and the error names the command that removes it",
    async (_, holder) => {
      const { pulumi, commands } = engine(holder);
      await expect(unlock(pulumi, "s3://b")).rejects.toThrow(
        "run 'pulumi cancel', then this command again",
      );
      expect(commands).not.toContain("cancel");
    },
  );

  it("leaves the next deployment to repeat a killed update of a machine", async () => {
    const resources = [
      { urn: "vm", type: "proxmoxve:index/vmLegacy:VmLegacy" },
      { urn: "config", type: "talos:machine/configurationApply:ConfigurationApply" },
      { urn: "other", type: "hcloud:index/server:Server" },
    ];
    const pending = ["vm", "config"].map((urn) => ({ type: "updating", resource: { urn } }));
    const state = { version: 3, deployment: { resources, pending_operations: pending } };
    const pulumi = fakePulumi(() => ({ stdout: JSON.stringify(state) }));
    const imported = jest.spyOn(pulumi, "importState");
    await unlock(pulumi, "s3://b");
    const edited = imported.mock.calls[0]?.[0] as ExportedState;
    expect(edited.deployment.resources.filter(isRepeated).map(({ urn }) => urn)).toEqual([
      "vm",
      "config",
    ]);
  });

  it("is removed if the caller knows that its process no longer exists", async () => {
    const { pulumi, commands } = engine(`me@elsewhere (pid ${process.pid}) at noon`);
    const isDead = jest.fn(() => true);
    const { done } = await unlock(pulumi, "s3://b", isDead);
    expect(done).toEqual(["removed the lock of a killed run"]);
    expect(isDead).toHaveBeenCalledWith({ host: "elsewhere", pid: process.pid });
    expect(commands).toContain("cancel");
  });
});
