import { X509Certificate } from "node:crypto";
import { type JsonObject, textAt } from "../../../base/json";
import { settings } from "../../support/settings";
import { adapt, type Adaptation } from "../grounds/realNode/adapt";
import { missingControllers } from "../grounds/realNode/cgroups";
import { recordApps } from "../../support/recordApps";

const image = "me/wiki:1";
const adaptation: Adaptation = {
  images: [`docker.io/${image}`],
  authority: {
    certificatePem: "ca",
    sign: (request) =>
      Promise.resolve({ certificatePem: JSON.stringify(request), privateKeyPem: "key" }),
  },
  vault: { wiki: { token: "t", other: "o" } },
};

const object = (apiVersion: string, kind: string, spec: JsonObject): JsonObject => ({
  apiVersion,
  kind,
  metadata: { name: "one", namespace: "wiki" },
  spec,
});

describe("the objects of an application", () => {
  let rendered: readonly JsonObject[];
  const ofKind = (objects: readonly JsonObject[], kind: string) =>
    objects.find((one) => one["kind"] === kind);

  beforeAll(async () => {
    const wiki = { name: "wiki", image, site: "home", user: 1_000, port: 80 } as const;
    const more = { volumes: { "/data": 1 }, secrets: { TOKEN: { vault: "token" } } };
    rendered = await recordApps(settings({ apps: [{ ...wiki, ...more }] }));
  });

  it("lose their placement, and nothing else of a Deployment", async () => {
    const withoutAffinity = JSON.stringify(ofKind(rendered, "Deployment"), (key, value: unknown) =>
      key === "affinity" ? undefined : value,
    );
    const adapted = ofKind(await adapt(rendered, adaptation), "Deployment");
    expect(adapted).toEqual(JSON.parse(withoutAffinity));
    expect(adapted).not.toEqual(ofKind(rendered, "Deployment"));
  });

  it("keep their placement on nodes of the stack", async () => {
    const adapted = await adapt(rendered, { ...adaptation, keepsPlacement: true });
    expect(ofKind(adapted, "Deployment")).toEqual(ofKind(rendered, "Deployment"));
  });

  it("get the node's storage class and a plain Secret, and no policy of Cilium", async () => {
    const adapted = await adapt(rendered, adaptation);
    const claim = ofKind(adapted, "PersistentVolumeClaim");
    expect(textAt(claim, "spec", "storageClassName")).toBe("real-node");
    expect(ofKind(adapted, "Secret")).toMatchObject({
      metadata: { name: "wiki", namespace: "wiki" },
      stringData: { token: "t", other: "o" },
    });
    expect(adapted.filter(({ apiVersion }) => apiVersion.includes(".io/"))).toEqual([]);
  });

  it.each<[Partial<Adaptation>, string]>([
    [{ images: ["me/wiki:2"] }, "Deployment wiki/wiki: the node has no image me/wiki:1"],
    [{ vault: {} }, "ExternalSecret wiki/wiki: Vault has no entry 'wiki'"],
  ])("are rejected with %j", async (change, message) => {
    await expect(adapt(rendered, { ...adaptation, ...change })).rejects.toThrow(message);
  });
});

it("signs the names of a Certificate, and leaves out its Issuer", async () => {
  const spec = { secretName: "tls", dnsNames: ["a.wiki"], ipAddresses: ["127.0.0.1"] };
  const objects = ["Issuer", "Certificate"].map((kind) => object("cert-manager.io/v1", kind, spec));
  const request = { subject: "CN=one", names: ["a.wiki", "127.0.0.1"] };
  expect(await adapt(objects, adaptation)).toMatchObject([
    {
      metadata: { name: "tls" },
      stringData: { "tls.crt": JSON.stringify(request), "tls.key": "key", "ca.crt": "ca" },
    },
  ]);
});

it("signs a Certificate with its own key if its Issuer is self-signed", async () => {
  const spec = { secretName: "tls", issuerRef: { name: "one" } };
  const objects = [
    object("cert-manager.io/v1", "Issuer", { selfSigned: {} }),
    object("cert-manager.io/v1", "Certificate", spec),
  ];
  const [secret] = await adapt(objects, adaptation);
  const certificate = new X509Certificate(textAt(secret, "stringData", "tls.crt"));
  expect(certificate.verify(certificate.publicKey)).toBe(true);
});

it("copies only the named keys of an ExternalSecret, with its type and labels", async () => {
  const secret = (property: string) =>
    object("external-secrets.io/v1", "ExternalSecret", {
      target: { template: { type: "kubernetes.io/basic-auth", metadata: { labels: { a: "b" } } } },
      data: [{ secretKey: "password", remoteRef: { key: "wiki", property } }],
    });
  expect(await adapt([secret("token")], adaptation)).toEqual([
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "one", namespace: "wiki", labels: { a: "b" } },
      type: "kubernetes.io/basic-auth",
      stringData: { password: "t" },
    },
  ]);
  await expect(adapt([secret("none")], adaptation)).rejects.toThrow("no key 'none' in 'wiki'");
});

it("adapts the objects of an operator, but not their definition", async () => {
  const spec = { imageName: image, imagePullPolicy: "Always", storage: { storageClass: "fast" } };
  const definition = object("apiextensions.k8s.io/v1", "CustomResourceDefinition", spec);
  const cluster = object("postgresql.cnpg.io/v1", "Cluster", spec);
  expect((await adapt([definition, cluster], adaptation)).map((one) => one["spec"])).toEqual([
    spec,
    { imageName: image, imagePullPolicy: "Never", storage: { storageClass: "real-node" } },
  ]);
});

it("names the cgroup controllers that a machine lacks", () => {
  const controllers = ["cpu,cpuacct", "cpuset", "devices", "freezer", "blkio", "name=systemd"];
  const cgroups = controllers.map((one) => ({ controllers: one, directory: "" }));
  expect(missingControllers(cgroups)).toEqual(["memory", "pids"]);
});
