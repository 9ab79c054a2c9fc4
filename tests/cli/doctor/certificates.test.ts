import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import {
  type AdministratorFiles,
  administratorFiles,
} from "../../../components/shared/certificates/administratorFiles";
import { authorityEnd, machineSecrets } from "../../support/machineSecrets";
import { settings } from "../../support/settings";
import { checkContext, runCheck } from "./checkContext";

const dayMilliseconds = 24 * 3_600_000;
const issued = new Date(Math.ceil(Date.now() / (90 * dayMilliseconds)) * 90 * dayMilliseconds);
const after = (days: number): Date => new Date(issued.getTime() + days * dayMilliseconds);
const directory = mkdtempSync(path.join(tmpdir(), "hybrid-certificates-test-"));
const node = { name: "cp-0", site: "vps", role: "controlplane", address: "203.0.113.1" } as const;

let files: AdministratorFiles;
const issue = async (): Promise<AdministratorFiles> =>
  administratorFiles(settings().cluster, [node], (await machineSecrets()).certs, issued);
const check = (now: Date, outputs: Readonly<Record<string, unknown>> = { ...files }) =>
  runCheck(
    { ...checkContext({ origin: "http://127.0.0.1", outputs, now }), directory },
    "certificates",
  );
const summaries = async (...args: Parameters<typeof check>): Promise<readonly string[]> =>
  (await check(...args)).map(({ outcome, subject, seen }) => `${outcome} ${subject}: ${seen}`);

beforeAll(async () => {
  files = await issue();
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

describe("the check of certificates", () => {
  const day = (date: Date): string => date.toISOString().slice(0, 10);

  it("reports the last valid day of each certificate", async () => {
    const authority = `valid until ${day(authorityEnd)}, `;
    expect(await summaries(after(0))).toEqual([
      `ok kubeconfig of the stack: valid until ${day(after(365))}, 365 days`,
      expect.stringContaining(`ok authority of kubeconfig: ${authority}`),
      `ok talosconfig of the stack: valid until ${day(after(365))}, 365 days`,
      expect.stringContaining(`ok authority of talosconfig: ${authority}`),
    ]);
  });

  it("reports a client certificate that expires in less than 90 days, with the command that renews it", async () => {
    expect((await check(after(275))).map(({ outcome }) => outcome)).not.toContain("problem");
    const [client] = await check(after(276));
    expect(client).toMatchObject({
      outcome: "problem",
      fix: "hybrid up --stack test",
    });
    expect((await check(after(400)))[0]?.seen).toBe(`expired on ${day(after(365))}`);
  });

  it("checks saved files, but only those of the same cluster", async () => {
    writeFileSync(path.join(directory, "talosconfig"), files.talosconfig);
    writeFileSync(path.join(directory, "kubeconfig"), (await issue()).kubeconfig);
    const found = (await check(after(300))).filter(({ subject }) => subject.startsWith("file"));
    expect(found).toMatchObject([
      { subject: "file talosconfig", outcome: "problem", fix: "hybrid credentials --stack test" },
    ]);
  });

  it("reports the dates of the stack if a saved file is invalid or has no certificate", async () => {
    writeFileSync(path.join(directory, "talosconfig"), "error: no stack: [");
    writeFileSync(
      path.join(directory, "kubeconfig"),
      files.kubeconfig.replace("client-certificate-data", "token"),
    );
    expect((await check(after(0))).map(({ outcome }) => outcome)).toEqual(["ok", "ok", "ok", "ok"]);
  });

  it("expects no certificates before the first deployment", async () => {
    expect(await summaries(after(0), {})).toEqual([
      "ok kubeconfig: not deployed yet",
      "ok talosconfig: not deployed yet",
    ]);
  });
});
