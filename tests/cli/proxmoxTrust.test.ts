import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseDocument } from "yaml";
import type { RestoreRun } from "../../cli/commands/restore/context";
import { askNewAccounts } from "../../cli/commands/restore/newAccounts";
import { renewProxmoxTrust } from "../../cli/deploy/interview/proxmoxTrust";
import { accountsOf } from "../../cli/deploy/removal/accounts";
import { extended, type StackContext } from "../../cli/stack/context";
import { withProxmoxRoot } from "../../cli/stack/vendors/proxmoxRoot";
import { newAuthority, selfSigned } from "../../simulation/certificates";
import {
  proxmoxInstallation,
  type ProxmoxPlace,
  type ServedVendors,
  serveVendors,
} from "../../simulation/http/serveVendors";
import { Store } from "../../simulation/store";
import { exampleText } from "../support/examples";
import {
  fakeContext,
  fakeMachine,
  type FakeProgram,
  type MachineInput,
  runHybrid,
} from "../support/runHybrid";

const token = "hybrid@pve!pulumi=0b9f6c1e-5d3a-4e7b-9c2f-8a1d4e6f7b30";
const keys = ["config", "hybrid:sites", "home", "proxmox"];

let directory: string;
let store: Store;
let vendors: ServedVendors;
let own: ProxmoxPlace & { readonly root: string };
let former: typeof own;

beforeAll(async () => {
  [own, former] = [await proxmoxInstallation(), await proxmoxInstallation()];
});
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-trust-"));
  store = new Store(mkdtempSync(path.join(directory, "world-")));
  writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\n");
  writeFileSync(path.join(directory, "package.json"), "{}");
});
afterEach(() => {
  vendors.close();
  store.close();
  rmSync(directory, { recursive: true });
});

const stackFile = (): string => path.join(directory, "Pulumi.test.yaml");
const canonical = (pem: string): string => new X509Certificate(pem).toString();

async function serve(place: ProxmoxPlace, trust: object = {}): Promise<void> {
  vendors = await serveVendors(store, { hetznerTokens: {}, proxmoxTokens: [token] }, place);
  const file = parseDocument(exampleText("one-vm"));
  file.setIn(keys, { endpoint: vendors.proxmox, node: "pve", ...trust });
  writeFileSync(stackFile(), file.toString());
}

function storedTrust(): object {
  const proxmox = parseDocument(readFileSync(stackFile(), "utf8")).getIn(keys) as {
    toJSON: () => Record<string, unknown>;
  };
  const { endpoint: _endpoint, node: _node, ...trust } = proxmox.toJSON();
  return trust;
}

/** It edits the copy of the stack file, and decrypts the token. */
const pulumi: FakeProgram = (args) => {
  const copy = args[args.indexOf("--config-file") + 1] ?? "";
  if (args[0] !== "config") return { code: 1, stderr: "no state" };
  if (args.includes("--json"))
    return { stdout: JSON.stringify({ "hybrid:proxmoxApiToken": { value: token, secret: true } }) };
  const file = parseDocument(readFileSync(copy, "utf8"));
  const key = args
    .find((arg) => arg.startsWith("hybrid:"))
    ?.split(".")
    .at(-1);
  if (args[1] === "rm") file.deleteIn([...keys, key]);
  else file.setIn([...keys, key], args.at(-1));
  writeFileSync(copy, file.toString());
  return {};
};

const contextOf = (input: MachineInput = {}): StackContext =>
  fakeContext({ directory }, fakeMachine({ programs: { pulumi }, probesProxmox: true, ...input }));

const renew = (options: object, input: MachineInput = {}, offers = false): Promise<boolean> =>
  renewProxmoxTrust(extended(contextOf(input), { args: [], options }), offers);

const types = (answer: string): MachineInput => ({ isTerminal: true, input: `${answer}\n` });

describe("the client of the commands", () => {
  it("sends the token to a host with the stored root", async () => {
    await serve(own, { ca: own.root });
    expect(await contextOf().proxmox.privileges()).toContain("VM.Audit");
  });

  it.each(["another root", "no root", "another address"])(
    "sends nothing with %s",
    async (fault) => {
      const place = fault === "another address" ? await proxmoxInstallation(["127.0.0.2"]) : own;
      await serve(
        place,
        { "another root": { ca: former.root }, "another address": { ca: place.root } }[fault],
      );
      await expect(contextOf().proxmox.privileges()).rejects.toThrow(
        /is not trusted.*--proxmox-fingerprint/,
      );
      expect(vendors.requests).toEqual([]);
    },
  );

  it("verifies also with the token of a state that still has `insecure`", async () => {
    await serve(own, { ca: former.root });
    const inputs = { endpoint: vendors.proxmox, insecure: "true", apiToken: token };
    const provider = {
      urn: "urn:pulumi:test::hybrid::pulumi:providers:proxmoxve::home",
      id: "1",
      type: "pulumi:providers:proxmoxve",
      inputs,
    };
    const { home } = accountsOf(contextOf(), [provider]);
    await expect(home?.client.privileges()).rejects.toThrow("is not trusted");
    expect([home?.provider, vendors.requests]).toEqual([`${provider.urn}::1`, []]);
  });
});

describe("a reinstalled host", () => {
  it("gets its new root stored after a yes, in place of a file", async () => {
    writeFileSync(path.join(directory, "root.pem"), former.root);
    await serve(own, { caFile: "root.pem" });
    expect(await renew({}, types("yes"))).toBe(true);
    expect(storedTrust()).toEqual({ ca: canonical(own.root) });
    expect(await renew({}, types("yes"))).toBe(false);
  });

  it.each([
    ["a no", {}, types("no")],
    ["--yes", { yes: true }, types("yes")],
    ["a script", {}, { input: "yes\n" }],
  ])("gets no token after %s, and the command goes on", async (_, options, input) => {
    await serve(own, { ca: former.root });
    expect(await renew(options, input)).toBe(false);
    expect([vendors.requests, storedTrust()]).toEqual([[], { ca: former.root }]);
  });

  it("gets no token for another fingerprint", async () => {
    await serve(own, { ca: former.root });
    const proxmoxFingerprint = new X509Certificate(former.cert).fingerprint256;
    await expect(renew({ proxmoxFingerprint })).rejects.toThrow("the token was not sent");
    expect(vendors.requests).toEqual([]);
  });

  it.each(["up", "recover", "replace-node home-0", "upgrade", "destroy"])(
    "gets its new root stored by 'hybrid %s --proxmox-fingerprint'",
    async (command) => {
      await serve(own, { ca: former.root });
      const digits = vendors.proxmoxFingerprint.replaceAll(":", "").toLowerCase();
      const line = `${command} --stack test --proxmox-fingerprint ${digits}`;
      const env = { PULUMI_CONFIG_PASSPHRASE: "test" };
      const { output } = await runHybrid(line, { directory, env, programs: { pulumi } });
      expect(output).toContain("now verifies Proxmox VE");
      expect(storedTrust()).toEqual({ ca: canonical(own.root) });
    },
  );

  it("gets its new root and token in the plan of 'hybrid restore --lost home'", async () => {
    await serve(own, { ca: former.root });
    const proxmoxTokenFile = path.join(directory, "token");
    writeFileSync(proxmoxTokenFile, token);
    const ask = (proxmoxFingerprint?: string) => {
      const options = {
        lost: ["home"],
        proxmox: vendors.proxmox,
        proxmoxTokenFile,
        proxmoxFingerprint,
      };
      return askNewAccounts(extended(contextOf(), { options }) as unknown as RestoreRun, {
        silence: {},
      });
    };
    await expect(ask()).rejects.toThrow("add --proxmox-fingerprint");
    expect(vendors.requests.map(({ authorization }) => authorization)).toEqual([""]);
    const { run, edits } = await ask(vendors.proxmoxFingerprint);
    expect(edits.changes.at(-1)).toEqual({
      path: "sites.home.proxmox.ca",
      value: canonical(own.root),
    });
    expect(await run.proxmox.privileges()).toContain("VM.Audit");
  });

  it("stops no repair while it is off, or while the stack file is invalid", async () => {
    await serve(own, { ca: former.root });
    vendors.close();
    expect(await renew({}, types("yes"))).toBe(false);
    writeFileSync(stackFile(), "config: {}");
    expect(await renew({}, types("yes"))).toBe(false);
  });
});

describe("`insecure: true`", () => {
  it("is replaced after the offer of 'hybrid up', which a repair does not make", async () => {
    await serve(own, { insecure: true });
    expect(await renew({}, types("yes"))).toBe(false);
    const { stdout } = await runHybrid("up --stack test", {
      directory,
      env: { PULUMI_CONFIG_PASSPHRASE: "test" },
      programs: { pulumi },
      probesProxmox: true,
      ...types("yes"),
    });
    expect(stdout).toContain(vendors.proxmoxFingerprint);
    expect(storedTrust()).toEqual({ ca: canonical(own.root) });
  });

  it("stays if the certificate lacks the address, because no client would accept it", async () => {
    await serve(await proxmoxInstallation(["127.0.0.2", "pve"]), { insecure: true });
    expect(await renew({}, types("yes"), true)).toBe(false);
    await expect(renew({ proxmoxFingerprint: vendors.proxmoxFingerprint })).rejects.toThrow(
      "expected a certificate for 127.0.0.1, got one for 127.0.0.2, pve",
    );
    expect([vendors.requests, storedTrust()]).toEqual([[], { insecure: true }]);
  });

  it("is refused beside a root", async () => {
    await serve(own, { insecure: true, ca: own.root });
    expect(() => contextOf().settings).toThrow("insecure: expected false beside ca");
  });
});

it.each(["self-signed", "with its authority"])(
  "a certificate that the owner has installed is stored: %s",
  async (kind) => {
    const [request, authority] = [
      { subject: "CN=pve", names: ["127.0.0.1"] },
      await newAuthority("CN=Home"),
    ];
    const signed = await (kind === "self-signed" ? selfSigned(request) : authority.sign(request));
    const chain = [
      signed.certificatePem,
      ...(kind === "self-signed" ? [] : [authority.certificatePem]),
    ];
    await serve({ cert: chain.join("\n"), key: signed.privateKeyPem, root: own.root });
    await renew({ proxmoxFingerprint: vendors.proxmoxFingerprint });
    expect(storedTrust()).toEqual({ ca: canonical(chain.at(-1) ?? "") });
    expect(await contextOf().proxmox.privileges()).toContain("VM.Audit");
  },
);

it("the engine gets the root beside the other roots, and no variable that switches the verification off", async () => {
  await serve(own, { ca: own.root });
  const ofOwner = path.join(directory, "owner.pem");
  writeFileSync(ofOwner, former.root);
  const seen: (NodeJS.ProcessEnv | undefined)[] = [];
  const record: FakeProgram = (_, { env }) => ({ code: seen.push(env) });
  const env = { SSL_CERT_FILE: ofOwner, PROXMOX_VE_INSECURE: "true", PM_VE_INSECURE: "1" };
  await contextOf({ programs: { pulumi: record } })
    .pulumi.with({ env })
    .run(["refresh"]);
  const [{ SSL_CERT_FILE = "", PROXMOX_VE_INSECURE, PM_VE_INSECURE } = {}] = seen;
  const roots = readFileSync(SSL_CERT_FILE, "utf8");
  expect([PROXMOX_VE_INSECURE, PM_VE_INSECURE]).toEqual([undefined, undefined]);
  expect([roots.includes(canonical(own.root)), roots.includes(former.root)]).toEqual([true, true]);
  expect(roots.match(/BEGIN/g)?.length).toBeGreaterThan(50);
});

it("the engine gets the root of a stack that is named with its organization", async () => {
  await serve(own, { ca: own.root });
  const { SSL_CERT_FILE = "" } = withProxmoxRoot({ directory, stack: "acme/test" }, {});
  expect(readFileSync(SSL_CERT_FILE, "utf8")).toContain(canonical(own.root));
});
