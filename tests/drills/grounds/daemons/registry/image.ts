import { createHash, randomBytes } from "node:crypto";
import { options } from "../run";

export const layerBytes = (options.soak ? 8 : 1) * 2 ** 20;

const digestOf = (content: Buffer): string =>
  `sha256:${createHash("sha256").update(content).digest("hex")}`;

export interface Image {
  readonly digest: string;
  readonly layerDigest: string;
  /** Index, manifest, configuration and layer by digest. */
  readonly parts: ReadonlyMap<string, { readonly mediaType: string; readonly content: Buffer }>;
}

/** A new OCI image with an index, as public images have one. By default, its layer is random. */
export function newImage(tar: Buffer = randomBytes(layerBytes), runtime?: object): Image {
  const parts = new Map<string, { mediaType: string; content: Buffer }>();
  const add = (kind: string, content: Buffer) => {
    const mediaType = `application/vnd.oci.image.${kind}`;
    parts.set(digestOf(content), { mediaType, content });
    return { mediaType, digest: digestOf(content), size: content.length };
  };
  const document = (kind: string, fields: object) => {
    const head = { schemaVersion: 2, mediaType: `application/vnd.oci.image.${kind}.v1+json` };
    return add(`${kind}.v1+json`, Buffer.from(JSON.stringify({ ...head, ...fields })));
  };
  const platform = { os: "linux", architecture: "amd64" };
  const layer = add("layer.v1.tar", tar);
  const config = document("config", {
    ...platform,
    config: runtime,
    rootfs: { type: "layers", diff_ids: [layer.digest] },
  });
  const manifest = document("manifest", { config, layers: [layer] });
  const { digest } = document("index", { manifests: [{ ...manifest, platform }] });
  return { digest, layerDigest: layer.digest, parts };
}
