import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { parse, parseDocument } from "yaml";
import { textOrEmpty, valueAtPath } from "../../../base/values";
import { type Check, type CheckContext, type Finding, ok, problem } from "../checks/check";

const dayMilliseconds = 24 * 3_600_000;
/** Each deployment renews client certificates that are valid for less than 275 days. */
const minimumClientDays = 90;
/** Leaves one year to plan the rotation of an authority. */
const minimumAuthorityDays = 365;
const rotation = "rotate the authority: docs/runbooks/rotate-secrets.md";

const textAt = (file: unknown, ...keys: readonly (string | number)[]): string =>
  textOrEmpty(valueAtPath(file, keys));

/** Certificates of a kubeconfig or talosconfig, in base64. */
interface Certificates {
  readonly client: string;
  readonly authority: string;
}

const readers: Readonly<Record<string, (file: unknown) => Certificates>> = {
  kubeconfig: (file) => ({
    client: textAt(file, "users", 0, "user", "client-certificate-data"),
    authority: textAt(file, "clusters", 0, "cluster", "certificate-authority-data"),
  }),
  talosconfig: (file) => ({
    client: textAt(file, "contexts", textAt(file, "context"), "crt"),
    authority: textAt(file, "contexts", textAt(file, "context"), "ca"),
  }),
};

const expiryCheck =
  (now: Date, minimumDays: number) =>
  (subject: string, certificate: string, fix: string): Finding => {
    const end = new Date(new X509Certificate(Buffer.from(certificate, "base64")).validTo);
    const days = Math.floor((end.getTime() - now.getTime()) / dayMilliseconds);
    const date = end.toISOString().slice(0, 10);
    if (days < 0) return problem(subject, `expired on ${date}`, fix);
    const seen = `valid until ${date}, ${days} days`;
    return days >= minimumDays ? ok(subject, seen) : problem(subject, seen, fix);
  };

async function run({ directory, state, now, stack }: CheckContext): Promise<readonly Finding[]> {
  const stackOutputs = await state.outputs();
  const checkClient = expiryCheck(now, minimumClientDays);
  const checkAuthority = expiryCheck(now, minimumAuthorityDays);
  return Object.entries(readers).flatMap(([name, read]) => {
    const text = stackOutputs[name];
    if (typeof text !== "string") return [ok(name, "not deployed yet")];
    const { client, authority } = read(parse(text));
    const file = path.join(directory, name);
    const saved = existsSync(file)
      ? read(parseDocument(readFileSync(file, "utf8")).toJS())
      : undefined;
    return [
      checkClient(`${name} of the stack`, client, `hybrid up --stack ${stack}`),
      // The saved file can be invalid, belong to another cluster, or have a token instead.
      ...(saved?.authority === authority && saved.client !== ""
        ? [checkClient(`file ${name}`, saved.client, `hybrid credentials --stack ${stack}`)]
        : []),
      checkAuthority(`authority of ${name}`, authority, rotation),
    ];
  });
}

/** Checks that client certificates and their authorities do not expire soon. */
export const certificates: Check = { name: "certificates", run };
