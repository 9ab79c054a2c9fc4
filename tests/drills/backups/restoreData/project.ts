import { randomBytes } from "node:crypto";
import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { contextOfKubeconfig } from "../../harness/commandContext";
import { backupContext } from "../../../../cli/backups/data/context";
import { exitCodes } from "../../../../cli/base/command/exitCodes";
import type { DataContext } from "../../../../cli/backups/loss/loss";
import { identityFile } from "../../../../cli/stack/passphrase";
import { sheetFile } from "../../../../cli/backups/sheet/sheet";
import { readSettings } from "../../../../cli/stack/settings";
import { repositoryKey } from "../../../../platform/backups/components/key";
import { ageKey, ageKeyPair } from "../../../../base/secrets/ageIdentity";
import { archiveKey } from "../../../../platform/backups/model/archive";
import { deriveKey } from "../../../../base/secrets/derive";
import { readSeed } from "../../../../config/deployed/state/seed";
import { PulumiCli } from "../../../../base/pulumi/cli";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import { root } from "../../../../base/root";
import { images } from "../../../../platform/features/postgres/chart";
import { directory, hybrid, sections as ofBackups, variables, writeProject } from "../backup/stack";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { Context } from "../../grounds/realNode/pods/podDrill";

const stack = "drill";
const port = 8080;
export const tenantHostname = "alice.example.net";

/** Its page has what it has found at its start. */
const script = `mkdir /tmp/www && cd /tmp/www
until psql -c ''; do sleep 1; done
{ find /data/pages | wc -l; psql -Atc 'SELECT count(*) FROM notes'; echo "$KEY" | sha256sum; } >index.html 2>&1
trap exit TERM; busybox httpd -f -p ${port} & wait`;

export const sections = {
  ...ofBackups,
  tenants: ofBackups.tenants.map((one) => ({ ...one, hostnames: [tenantHostname] })),
  apps: [
    {
      name: "wiki",
      image: images.postgres,
      user: 26,
      port,
      hostname: "wiki.example.org",
      command: ["sh", "-c", script],
      volumes: { "/data": 1 },
      database: "postgres",
      bucket: true,
      secrets: { KEY: { generate: 32 } },
    },
  ],
};

const pulumi = new PulumiCli({ stack, cwd: directory });

/** A project whose state has a new seed. Every key and password of the drill's cluster follows from it. */
export async function createProject(): Promise<void> {
  Object.assign(process.env, variables, {
    PATH: `${path.dirname(programOf("pulumi"))}:${programOf("../restic/bin")}:${process.env["PATH"] ?? ""}`,
  });
  await writeProject(sections);
  const type = "random:index/randomBytes:RandomBytes";
  const seed = {
    urn: `urn:pulumi:${stack}::hybrid::${resourceType.persistentAuth}$${type}::auth-seed`,
    type,
    outputs: { base64: randomBytes(32).toString("base64") },
  };
  const state = await pulumi.state();
  await pulumi.importState({ ...state, deployment: { ...state.deployment, resources: [seed] } });
  mkdirSync(path.dirname(identityFile(directory)));
  writeFileSync(identityFile(directory), ageKeyPair(randomBytes(32).toString("hex")).identity);
}

/** Deletes the project with its state, and gets both back with nothing but the sheet. */
export async function loseProject(context: Context): Promise<void> {
  const paper = "/run/sheet.txt";
  await hybrid(context, "sheet --save");
  renameSync(sheetFile(directory, stack), paper);
  rmSync(directory, { recursive: true });
  mkdirSync(directory);
  symlinkSync(path.join(root, ".tools"), path.join(directory, ".tools"));
  await hybrid(context, `state fetch ${paper}`);
  // The project has no program for the preview.
  await hybrid(context, "state restore", exitCodes.incomplete);
}

export interface Project {
  readonly seed: string;
  readonly data: DataContext;
}

/** Reads the stack file and the state, and connects to the present cluster. */
export async function openProject({ stage }: Context): Promise<Project> {
  const seed = (await readSeed(pulumi)) ?? "";
  const given = contextOfKubeconfig(stage.kubeconfigFile, {
    directory,
    stack,
    interruption: stage.signal,
  });
  const { identity } = ageKeyPair(deriveKey(seed, ...ageKey).toString("hex"));
  process.chdir(directory);
  return {
    seed,
    data: {
      ...backupContext(given, readSettings(directory, stack, { rewritesStackFile: true })),
      identity,
      archiveKey: deriveKey(seed, ...archiveKey).toString("hex"),
      repositoryKeys: { key: deriveKey(seed, ...repositoryKey).toString("hex"), oldPassword: "" },
    },
  };
}
