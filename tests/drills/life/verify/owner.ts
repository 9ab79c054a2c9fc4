import type { ChildProcess } from "node:child_process";
import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { stringify } from "yaml";
import type { CheckResult } from "../../../../cli/health/checks/runChecks";
import { type JsonObject, mergeJson } from "../../../../base/json";
import type { RunResult } from "../../../../base/processes";
import { root } from "../../../../base/root";
import type { DrillContext } from "../../harness/drill";
import { nodesDirectory } from "../../grounds/realNode/node";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { hybrid } from "../../harness/hybrid";

export type Context = DrillContext<RealNodeStage>;

export const authorityHost = "ca.drill.test";
const project = path.join(nodesDirectory, "project");
export const talosconfigFile = path.join(nodesDirectory, "talosconfig");

export const homeNode = (name: string, index: number): JsonObject => ({
  name,
  site: "home",
  role: "worker",
  address: `10.250.0.${11 + index}`,
  vmId: 2_100 + index,
  cores: 4,
  memoryMiB: 8_192,
});

export const stackNodes = [
  { name: "vps-0", site: "vps", role: "controlplane", serverType: "cx43", localPathGiB: 20 },
  homeNode("home-0", 0),
];

/** The smallest cluster with two name servers. */
export const threeNodes = [...stackNodes, { ...stackNodes[0], name: "vps-1", role: "worker" }].map(
  (node) => ({ ...node, localPathGiB: 20 }),
);

const sections: JsonObject = {
  "hybrid:cluster": { name: "drill" },
  "hybrid:network": { adminCidrs: ["203.0.113.7/32"] },
  "hybrid:sites": {
    vps: { location: "fsn1" },
    home: {
      lanCidr: "10.250.0.0/24",
      gateway: "10.250.0.1",
      nameservers: ["10.250.0.1"],
      proxmox: { endpoint: "https://10.250.0.2:8006/", insecure: true, node: "pve" },
    },
  },
  "hybrid:nodes": stackNodes,
  "hybrid:certificates": {
    email: "ops@example.org",
    acme: { directory: `https://${authorityHost}/directory` },
  },
};

export const stackFile = (changes: JsonObject): string =>
  stringify({ config: mergeJson(sections, changes) });

export interface Call {
  readonly args?: readonly string[];
  /** Merged into the sections of the stack file. */
  readonly changes?: JsonObject;
  /** The project has only the file `kubeconfig`. */
  readonly isWithoutKeys?: boolean;
  /** Receives the command when it has printed this text. */
  readonly at?: readonly [string, (command: ChildProcess) => void];
}

/** Runs `hybrid verify` in a project whose stack has the nodes of the drill. */
export function hybridVerify(
  { stage }: Context,
  { args = [], changes = {}, isWithoutKeys, at }: Call,
): Promise<RunResult> {
  if (!existsSync(project)) {
    mkdirSync(project);
    symlinkSync(path.join(root, ".tools"), path.join(project, ".tools"));
    symlinkSync(stage.kubeconfigFile, path.join(project, "kubeconfig"));
    for (const file of ["Pulumi.yaml", "package.json"])
      writeFileSync(path.join(project, file), "{}");
  }
  writeFileSync(path.join(project, "Pulumi.drill.yaml"), stackFile(changes));
  if (isWithoutKeys) rmSync(path.join(project, "keys"), { recursive: true, force: true });
  else stage.giveKeys(project);
  return hybrid(["verify", ...args], {
    cwd: project,
    env: {
      // The links in `.tools` lead into the cache of the real home directory.
      XDG_CACHE_HOME: path.join(homedir(), ".cache"),
      ...process.env,
      HOME: project,
      KUBECONFIG: "",
      TALOSCONFIG: talosconfigFile,
    },
    at: at && { [at[0]]: at[1] },
  });
}

/** A line of the report: `<outcome> <check> <subject>`, and a pattern for its text and fix. */
export type Expected = Readonly<Record<string, RegExp>>;

/** Compares the exit code, and every finding that is not `ok`. */
export async function expectReport(
  context: Context,
  call: Call,
  code: number,
  expected: Expected,
  countOfEach = 1,
): Promise<readonly CheckResult[]> {
  const end = await hybridVerify(context, { ...call, args: [...(call.args ?? []), "--json"] });
  if (end.stdout === "") throw new Error(`no report: ${end.stderr}`);
  const { findings } = JSON.parse(end.stdout) as { findings: readonly CheckResult[] };
  const lines = findings
    .filter(({ outcome }) => outcome !== "ok")
    .map(({ outcome, check, subject, seen, fix }) => {
      const [key, text] = [`${outcome} ${check} ${subject}`, `${seen}. ${fix ?? ""}`];
      context.measure(key, text);
      return expected[key]?.test(text) === true ? key : `${key}: ${text}`;
    });
  context.check(
    "findings that are not ok",
    lines.toSorted(),
    Object.keys(expected)
      .flatMap((key) => Array.from({ length: countOfEach }, () => key))
      .toSorted(),
  );
  context.check("exit code", end.code, code);
  return findings;
}

export const only = (...checks: readonly string[]): readonly string[] =>
  checks.flatMap((name) => ["--only", name]);

/** The namespaces, classes and volumes of runs. */
export async function leftovers({ stage }: Context): Promise<readonly string[]> {
  const names = await stage.kubectl(
    "get",
    "namespaces,storageclasses,persistentvolumes",
    "--output=name",
  );
  return names.split("\n").filter((name) => /hybrid-verify|^persistentvolume/.test(name));
}
