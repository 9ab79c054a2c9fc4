import { X509Certificate } from "node:crypto";
import {
  chmodSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { run } from "../command";

/** A certificate as cert-manager stores it in `tls-combined.pem`: its key in PKCS #1, then the chain. */
export interface Issued {
  readonly combined: string;
  readonly serial: string;
}

const openssl = (words: string, input?: string): Promise<string> =>
  run("openssl", words.split(" "), input);

/** Creates a root and an intermediate. Clients trust only the root, so the proxy must send the chain. */
export async function createAuthority(directory: string) {
  const [root, issuer] = [`${directory}/root`, `${directory}/issuer`];
  const create = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
  const signedBy = (by: string): string => `-CA ${by}.pem -CAkey ${by}.key`;
  await openssl(`${create} -subj /CN=root -keyout ${root}.key -out ${root}.pem`);
  await openssl(
    `${create} -subj /CN=issuer -keyout ${issuer}.key -out ${issuer}.pem ${signedBy(root)}`,
  );
  return {
    rootFile: `${root}.pem`,
    issue: async (names: readonly string[]): Promise<Issued> => {
      const keyFile = `${directory}/leaf.key`;
      await openssl(`genrsa -traditional -out ${keyFile} 2048`);
      const leaf = await openssl(
        `req -x509 -key ${keyFile} -subj /O=drill ${signedBy(issuer)} -addext basicConstraints=CA:FALSE` +
          ` -addext subjectAltName=${names.map((name) => `DNS:${name}`).join()}`,
      );
      const [key, chain] = [keyFile, `${issuer}.pem`].map((file) => readFileSync(file, "utf8"));
      return {
        combined: `${key}\n${leaf}${chain}`,
        serial: new X509Certificate(leaf).serialNumber,
      };
    },
  };
}

/** Writes a volume as the kubelet does: each file is a link below `..data`, which one rename switches. */
export function projectedVolume(directory: string, mode: number) {
  let previous: string | undefined;
  return (files: Readonly<Record<string, string>>): void => {
    const next = mkdtempSync(`${directory}/..version-`);
    // The files get the group of the volume.
    chmodSync(next, 0o2755);
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(`${next}/${name}`, text, { mode });
    }
    symlinkSync(path.basename(next), `${directory}/..data_tmp`);
    renameSync(`${directory}/..data_tmp`, `${directory}/..data`);
    for (const name of Object.keys(files)) {
      try {
        symlinkSync(`..data/${name}`, `${directory}/${name}`);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
      }
    }
    if (previous !== undefined) rmSync(previous, { recursive: true });
    previous = next;
  };
}
