import { mkdirSync } from "node:fs";
import path from "node:path";
import { IPv4 } from "ipaddr.js";
import { replaceFile } from "../../base/replaceFile";
import { Authority, type SignedCertificate } from "../../simulation/certificates";
import { type ControlPlaneSecrets, type KeyPair, pemOf } from "../../simulation/talos/secrets";

/** Subjects of the clients that get a kubeconfig. */
const clients = {
  scheduler: "CN=system:kube-scheduler",
  "controller-manager": "CN=system:kube-controller-manager",
  admin: "O=system:masters,CN=lab:admin",
} as const;

const localNames = ["localhost", "127.0.0.1"];

function apiServerNames(serviceCidr: string): readonly string[] {
  // The API server's own Service has the first address of the range.
  const [first, second, third, fourth = 0] = IPv4.networkAddressFromCIDR(serviceCidr).octets;
  return [
    ...localNames,
    "kubernetes",
    "kubernetes.default",
    "kubernetes.default.svc",
    "kubernetes.default.svc.cluster.local",
    [first, second, third, fourth + 1].join("."),
  ];
}

/** Keys, certificates and configuration files of one control plane. */
export class Pki {
  /** Signs the certificate of the API server again, for the same key. */
  #signAgain: ((names: readonly string[]) => Promise<string>) | undefined;

  public constructor(private readonly directory: string) {}

  public file(name: string): string {
    return path.join(this.directory, name);
  }

  public kubeconfig(client: keyof typeof clients): string {
    return this.file(`${client}.kubeconfig`);
  }

  /** Writes every file that the control plane reads, for an API server on 127.0.0.1. */
  public async write(
    secrets: ControlPlaneSecrets,
    serviceCidr: string,
    apiPort: number,
    admissionPlugins: readonly object[] = [podSecurity],
  ): Promise<void> {
    mkdirSync(this.directory, { recursive: true, mode: 0o700 });
    const authority = (name: string, pair: KeyPair): Authority => {
      this.#write(`${name}-ca.crt`, pemOf(pair.cert));
      return new Authority(pair);
    };
    const k8s = authority("k8s", secrets.k8s);
    const aggregator = authority("aggregator", secrets.k8sAggregator);
    const etcd = authority("etcd", secrets.etcd);
    this.#write("k8s-ca.key", k8s.privateKeyPem);
    this.#write("service-account.key", pemOf(secrets.serviceAccountKey));
    this.#write("encryption.yaml", JSON.stringify(encryption(secrets.secretboxEncryptionSecret)));
    this.#write("admission.yaml", JSON.stringify(admission(admissionPlugins)));
    const names = apiServerNames(serviceCidr);
    const server = await k8s.sign({ subject: "CN=kube-apiserver", names });
    this.#signAgain = (more) =>
      k8s.renew({ subject: "CN=kube-apiserver", names: [...names, ...more] }, server);
    this.#writePair("apiserver", server);
    this.#writePair("etcd-server", await etcd.sign({ subject: "CN=etcd", names: localNames }));
    this.#writePair("etcd-client", await etcd.sign({ subject: "CN=kube-apiserver" }));
    const proxy = await aggregator.sign({ subject: "CN=front-proxy-client" });
    this.#writePair("aggregator-client", proxy);
    for (const [name, subject] of Object.entries(clients)) {
      const client = await k8s.sign({ subject });
      const config = kubeconfig(secrets.k8s.cert, `https://127.0.0.1:${apiPort}`, client);
      this.#write(`${name}.kubeconfig`, JSON.stringify(config));
    }
  }

  /** Adds addresses to the certificate of the API server. */
  public async writeServerCertificate(addresses: readonly string[]): Promise<void> {
    const certificate = await this.#signAgain?.(addresses);
    if (certificate !== undefined) this.#write("apiserver.crt", certificate);
  }

  #write(name: string, text: string): void {
    replaceFile(this.file(name), text, 0o600);
  }

  #writePair(name: string, { certificatePem, privateKeyPem }: SignedCertificate): void {
    this.#write(`${name}.crt`, certificatePem);
    this.#write(`${name}.key`, privateKeyPem);
  }
}

const base64 = (text: string): string => Buffer.from(text).toString("base64");

/** @param authority the certificate of the CA in Base64 */
export const kubeconfig = (authority: string, server: string, client: SignedCertificate) => ({
  apiVersion: "v1",
  kind: "Config",
  "current-context": "lab",
  contexts: [{ name: "lab", context: { cluster: "lab", user: "lab" } }],
  clusters: [
    {
      name: "lab",
      cluster: { server, "certificate-authority-data": authority },
    },
  ],
  users: [
    {
      name: "lab",
      user: {
        "client-certificate-data": base64(client.certificatePem),
        "client-key-data": base64(client.privateKeyPem),
      },
    },
  ],
});

/** Encrypts Secrets in etcd as Talos does. */
const encryption = (secret: string) => ({
  apiVersion: "apiserver.config.k8s.io/v1",
  kind: "EncryptionConfiguration",
  resources: [
    {
      resources: ["secrets"],
      providers: [{ secretbox: { keys: [{ name: "key2", secret }] } }, { identity: {} }],
    },
  ],
});

/** The default of Talos: Pod Security `baseline` outside kube-system. */
export const podSecurity = {
  name: "PodSecurity",
  configuration: {
    apiVersion: "pod-security.admission.config.k8s.io/v1",
    kind: "PodSecurityConfiguration",
    defaults: { enforce: "baseline", audit: "restricted", warn: "restricted" },
    exemptions: { namespaces: ["kube-system"] },
  },
};

const admission = (plugins: readonly object[]): object => ({
  apiVersion: "apiserver.config.k8s.io/v1",
  kind: "AdmissionConfiguration",
  plugins,
});
