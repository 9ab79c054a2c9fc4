import { createHash } from "node:crypto";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { run } from "../daemons/command";
import { type Layer, layerOf, type Packages } from "./layers";

/** An image that is assembled from packages. Like Alpine, it also has BusyBox and trusts a CA: that of the drill. */
export interface Image {
  /** The reference in the rendered objects, such as `docker.io/restic/restic:0.19.1`. */
  readonly name: string;
  readonly debian?: readonly string[];
  /** They are in `/opt/conda`, whose programs are on the path. */
  readonly conda?: readonly string[];
  /** Requirements for pip, in place of `conda`, as tools/scripts/pypiLayer.sh takes them. They are in `/opt/conda` too. */
  readonly pypi?: readonly string[];
  /** The version of Python for `pypi`. Default: 3.13. */
  readonly python?: string;
  /** Repository, commit and files of a model of Hugging Face. The files are in `/model`. */
  readonly model?: readonly string[];
  /** Files of this machine, by their path in the image. */
  readonly files?: Readonly<Record<string, string>>;
  /** Contents of executable files, by their path in the image. */
  readonly texts?: Readonly<Record<string, string>>;
  /** Targets of symbolic links, by their path in the image. */
  readonly links?: Readonly<Record<string, string>>;
  /** Default: root. */
  readonly user?: string;
  readonly entrypoint?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

/** The programs of conda-forge need the C library of the system. */
const basePackages: Packages = { source: "debian", names: ["busybox-static", "libc6"] };
/** BusyBox is the last, so that it hides no program of a package. */
const searchPath = "/opt/conda/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/busybox";

export const packagesOf = ({
  debian,
  conda,
  pypi,
  python = "3.13",
  model,
}: Omit<Image, "name">): Packages[] => [
  basePackages,
  ...(debian ? [{ source: "debian", names: debian } as const] : []),
  ...(conda ? [{ source: "conda", names: conda } as const] : []),
  ...(pypi ? [{ source: "pypi", names: [`python=${python}`, ...pypi] } as const] : []),
  ...(model ? [{ source: "model", names: model } as const] : []),
];

/** The name under which containerd looks for an image. */
export function fullName(reference: string): string {
  if (!reference.includes("/")) return `docker.io/library/${reference}`;
  return /^([^/]*[.:][^/]*|localhost)\//.test(reference) ? reference : `docker.io/${reference}`;
}

/** Writes the files that no package has. */
async function ownLayer(image: Image, caPem: string, directory: string): Promise<Layer> {
  const tree = path.join(directory, "tree");
  const at = (file: string): string => {
    // Debian's directories at the root are links, which a directory of this layer would replace.
    const target = path.join(tree, file.replace(/^\/(s?bin|lib)\//, "/usr/$1/"));
    mkdirSync(path.dirname(target), { recursive: true });
    return target;
  };
  const texts = {
    "/etc/ssl/certs/ca-certificates.crt": caPem,
    "/etc/passwd": "root:x:0:0::/root:/bin/sh\n",
    "/etc/group": "root:x:0:\n",
    ...image.texts,
  };
  for (const [file, text] of Object.entries(texts)) writeFileSync(at(file), text, { mode: 0o755 });
  for (const [file, source] of Object.entries(image.files ?? {})) copyFileSync(source, at(file));
  const unpack = ["-xf", layerOf(basePackages).file, "-C", directory, "./usr/bin/busybox"];
  await run("tar", unpack);
  const applets = (await run(path.join(directory, "usr/bin/busybox"), ["--list"])).match(/\S+/g);
  const commands = ["/bin/sh", "/usr/bin/env", ...(applets ?? []).map((one) => `/busybox/${one}`)];
  const links = {
    ...Object.fromEntries(commands.map((file) => [file, "/usr/bin/busybox"])),
    "/var/run": "/run",
    ...image.links,
  };
  for (const [file, target] of Object.entries(links)) symlinkSync(target, at(file));
  await run("install", ["-d", "-m", "1777", at("/tmp")]);
  const file = path.join(directory, "own.tar");
  await run("tar", ["-cf", file, "-C", tree, "."]);
  rmSync(tree, { recursive: true });
  return { file, sha256: (await run("sha256sum", [file])).slice(0, 64) };
}

/**
 * Writes an image in the layout of the Open Container Initiative. Its layers are symbolic links.
 *
 * @returns the directory of the layout, which is below `parent`
 */
export async function assemble(image: Image, caPem: string, parent: string): Promise<string> {
  const directory = mkdtempSync(path.join(parent, "image-"));
  const layout = path.join(directory, "layout");
  const blobs = path.join(layout, "blobs", "sha256");
  mkdirSync(blobs, { recursive: true });
  const describe = (kind: string, sha256: string) => ({
    mediaType: `application/vnd.oci.image.${kind}`,
    digest: `sha256:${sha256}`,
    size: statSync(path.join(blobs, sha256)).size,
  });
  const store = (kind: string, document: object) => {
    const text = JSON.stringify(document);
    const sha256 = createHash("sha256").update(text).digest("hex");
    writeFileSync(path.join(blobs, sha256), text);
    return describe(`${kind}.v1+json`, sha256);
  };
  const all = [...packagesOf(image).map(layerOf), await ownLayer(image, caPem, directory)];
  const layers = all.map(({ file, sha256 }) => {
    symlinkSync(file, path.join(blobs, sha256));
    return describe("layer.v1.tar", sha256);
  });
  const variables = Object.entries({ PATH: searchPath, ...image.env });
  const config = store("config", {
    architecture: process.arch === "x64" ? "amd64" : process.arch,
    os: "linux",
    config: {
      User: image.user,
      Entrypoint: image.entrypoint,
      Env: variables.map(([name, value]) => `${name}=${value}`),
    },
    rootfs: { type: "layers", diff_ids: layers.map(({ digest }) => digest) },
  });
  const manifest = {
    ...store("manifest", { schemaVersion: 2, config, layers }),
    annotations: { "io.containerd.image.name": fullName(image.name) },
  };
  const index = { schemaVersion: 2, manifests: [manifest] };
  writeFileSync(path.join(layout, "index.json"), JSON.stringify(index));
  writeFileSync(path.join(layout, "oci-layout"), '{"imageLayoutVersion":"1.0.0"}');
  return layout;
}
