import { rootCertificates } from "node:tls";
import { parse } from "yaml";
import type { Features } from "../../../../platform/plans/feature";
import { type Json, type JsonObject, mergeJson, objectAt, objectsAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import { readStackFile } from "../../../../platform/stackFile/stackFile";

const bucket = { bucket: "backups", endpoint: "https://s3.example.org" };
const recipients = ["age1dt2xh0uzrlrkp338a60xttpgx89cr4ydf9qanf3c9qsmvg0p65lsxk0tj5"];
const issuer = "https://id.example.org";

/** Any root will do. */
const [ca = ""] = rootCertificates;

const app = { image: "ghcr.io/me/app:1.0.0", user: 1_000, port: 8080 };

/** The optional parts of the core. */
const everything: JsonObject = {
  "hybrid:cluster": { etcd: { snapshots: { ...bucket, recipients } } },
  "hybrid:dns": {
    backup: bucket,
    provider: { name: "cloudflare", zones: ["example.com"], zoneIds: ["a".repeat(32)] },
  },
  "hybrid:vault": { snapshots: bucket, csi: true },
  "hybrid:appBackups": bucket,
  "hybrid:apps": [
    ...["website", "registry", "gitea", "jellyfin"].map((use) => ({
      use,
      hostname: `${use}.example.org`,
    })),
    {
      ...app,
      name: "blog",
      site: "vps",
      hostname: "blog.example.com",
      calls: ["gitea"],
      ports: [{ port: 2222, publish: true }],
      secrets: { A: { generate: 16 }, B: { config: "password" }, C: { vault: "c" } },
      secretFiles: { "/run/secrets/token": { vault: "token" } },
    },
  ],
};

/** The charts and settings that exclude those of the first stack. */
const alternatives: JsonObject = {
  "hybrid:vault": {
    flavor: "vault",
    unseal: { by: "transit", address: "https://keys.example.org", keyName: "hybrid" },
    oidc: { issuer, clientId: "vault", groups: { admin: ["owners"] } },
  },
  "hybrid:dns": {
    provider: { name: "rfc2136", zones: ["example.com"], server: "192.0.2.53", keyName: "hybrid" },
  },
  "hybrid:certificates": { acme: { directory: "https://ca.example.org/acme/acme/directory", ca } },
  "hybrid:inference": { gpuStack: "gpu-operator" },
};

/** The configurations of stacks that together install every chart. Each is a variant of the lab's stack. */
export function exampleStacks(features: Features): readonly JsonObject[] {
  const base = objectAt(parse(readStackFile(root, "lab")) as Json, "config");
  const examples = Object.fromEntries(
    Object.entries(features).map(([key, { example }]) => [`hybrid:${key}`, parse(example) as Json]),
  );
  // With all features, Hubble and both kinds of DNS, the lab's VPS are too small.
  const nodes = objectsAt(base, "hybrid:nodes").map((node) =>
    node["site"] === "vps" ? { ...node, serverType: "ccx23" } : node,
  );
  return [{ ...everything, ...examples, "hybrid:nodes": nodes }, alternatives].map((sections) =>
    objectAt(mergeJson(base, sections)),
  );
}
