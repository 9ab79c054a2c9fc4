// @lazyImports
import { webcrypto } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import * as x509 from "../../../base/secrets/x509";
import { resourceType } from "../../../base/pulumi/resourceTypes";

/** A resource that a program has registered. */
export interface MockedResource {
  readonly type: string;
  readonly name: string;
  /** With secrets in clear. */
  readonly inputs: Readonly<Record<string, unknown>>;
}

export interface MockedRun {
  /** Waits until the program has registered all its resources. */
  readonly resources: () => Promise<readonly MockedResource[]>;
}

type Outputs = Readonly<Record<string, unknown>>;

/** A CA that can sign the program's client certificates. */
async function authority(): Promise<Outputs> {
  const signingAlgorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
  const keys = await webcrypto.subtle.generateKey(signingAlgorithm, true, ["sign", "verify"]);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned(
    { name: "O=mocks", notAfter: new Date("2100-01-01"), keys, signingAlgorithm },
    webcrypto,
  );
  const key = await webcrypto.subtle.exportKey("pkcs8", keys.privateKey);
  return {
    cert: btoa(certificate.toString("pem")),
    key: btoa(x509.PemConverter.encode(key, "PRIVATE KEY")),
  };
}

/** What the components read of a resource, besides its inputs. @param number of the resource in its run */
async function computed(type: string, number: number): Promise<Outputs | undefined> {
  if (type === resourceType.machineSecrets) {
    const pair = await authority();
    return { machineSecrets: { certs: { k8s: pair, os: pair, k8sServiceaccount: pair } } };
  }
  return {
    [resourceType.primaryIp]: { ipAddress: `192.0.2.${(number % 254) + 1}` },
    "proxmoxve:user/token:Token": { value: "mocks@pve!csi=token" },
    "random:index/randomBytes:RandomBytes": { base64: Buffer.alloc(32, number).toString("base64") },
    "random:index/randomPassword:RandomPassword": { result: `password${number}` },
  }[type];
}

const results: Readonly<Record<string, Outputs>> = {
  "talos:machine/getConfiguration:getConfiguration": { machineConfiguration: "version: v1alpha1" },
  "hcloud:index/getImage:getImage": { id: 1 },
};

const unwrapped = (_key: string, value: Outputs | null): unknown =>
  value?.[pulumi.runtime.specialSigKey] === pulumi.runtime.specialSecretSig
    ? value["value"]
    : value;

/**
 * `pulumi.runtime.setMocks` for a program with these components. It also accepts hooks, and answers for the providers
 * of Talos, Hetzner, Proxmox and random values. Each call starts a new run with an empty state.
 *
 * @param own mocks whose results override those answers
 * @param place project, stack, preview and organization, as for `pulumi.runtime.setMocks`
 */
export async function setMocks(
  own: Partial<pulumi.runtime.Mocks> = {},
  ...place: [project?: string, stack?: string, preview?: boolean, organization?: string]
): Promise<MockedRun> {
  const resources: MockedResource[] = [];
  const newResource: pulumi.runtime.Mocks["newResource"] = async (args) => {
    const { type, name } = args;
    const inputs = JSON.parse(JSON.stringify(args.inputs), unwrapped) as Outputs;
    const number = resources.push({ type, name, inputs });
    const { id = String(number), state = {} } = (await own.newResource?.(args)) ?? {};
    return {
      id,
      state: { ...(args.inputs as Outputs), ...(await computed(type, number)), ...state },
    };
  };
  const call: pulumi.runtime.Mocks["call"] = async (args) => ({
    ...results[args.token],
    ...(await own.call?.(args)),
  });
  await pulumi.runtime.setMocks({ newResource, call }, ...place);
  // The SDK's mock monitor lacks these methods.
  const accept = (_hook: unknown, done: (error: null, reply: object) => void): void => {
    done(null, {});
  };
  const hooks = { registerResourceHook: accept, registerErrorHook: accept };
  Object.assign(pulumi.runtime.getMonitor() ?? {}, hooks);
  return { resources: () => pulumi.runtime.disconnect().then(() => resources) };
}
