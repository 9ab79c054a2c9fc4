import { createPrivateKey } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { stringify } from "yaml";
import { outputOf } from "../../../../base/processes";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { SignedCertificate } from "../../../../simulation/certificates";

/* The drill's own templates, packed as GitHub packs a release of nuclei-templates. Each asks for the path of its id. */

interface Template {
  readonly id: string;
  readonly severity?: string;
  readonly tags?: string;
}

export const exposedFile: Template = { id: "exposed-file" };
/** It asks to follow redirects. */
export const redirected: Template = { id: "redirected" };

const signed: readonly Template[] = [
  exposedFile,
  redirected,
  { id: "below-the-severity", severity: "low" },
  { id: "intrusive", tags: "intrusive" },
  { id: "ignored-by-the-release", tags: "unreliable" },
];
const unsigned: Template = { id: "unsigned" };

const textOf = ({ id, severity = "medium", tags = "drill" }: Template): string =>
  stringify({
    id,
    info: { name: id, author: "drill", severity, tags },
    http: [
      {
        method: "GET",
        path: [`{{BaseURL}}/${id}`],
        redirects: id === redirected.id,
        matchers: [{ type: "word", words: ["password="] }],
        extractors: [{ type: "regex", regex: ["password=\\S+"] }],
      },
    ],
  });

export interface Releases {
  readonly complete: Buffer;
  /** The same templates without signatures. */
  readonly unsigned: Buffer;
}

/** @param signer Nuclei trusts it if `NUCLEI_USER_CERTIFICATE` has its certificate */
export async function packReleases(signer: SignedCertificate): Promise<Releases> {
  const home = mkdtempSync(path.join(tmpdir(), "hybrid-templates-"));
  const release = path.join(home, "release");
  const templates = path.join(release, "http");
  const write = (template: Template): void => {
    writeFileSync(path.join(templates, `${template.id}.yaml`), textOf(template));
  };
  const pack = async (): Promise<Buffer> => {
    await outputOf("tar", ["-czf", "release.tar.gz", "release"], { cwd: home });
    return readFileSync(path.join(home, "release.tar.gz"));
  };
  mkdirSync(templates, { recursive: true });
  writeFileSync(path.join(release, ".nuclei-ignore"), stringify({ tags: ["unreliable"] }));
  signed.forEach(write);
  const withoutSignatures = await pack();
  const key = createPrivateKey(signer.privateKeyPem).export({ type: "sec1", format: "pem" });
  const env = {
    HOME: home,
    NUCLEI_USER_CERTIFICATE: signer.certificatePem,
    NUCLEI_USER_PRIVATE_KEY: key,
  };
  const args = ["-sign", "-templates", templates, "-disable-update-check", "-no-stdin"];
  await outputOf(programOf("nuclei"), args, { env });
  write(unsigned);
  return { complete: await pack(), unsigned: withoutSignatures };
}
