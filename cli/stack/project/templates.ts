import { allowGitSetting, npmrcName } from "./npmrc";
import { renovateFile } from "./renovateFile";

const lines = (...all: readonly string[]): string => `${all.join("\n")}\n`;

/**
 * The files of a project that installs the package, by path. A clone has a file of each name. The stack file, `backup.yaml`
 * and `package.json`, which npm writes, are not among them. No release requires a change of these files.
 */
export const projectFiles: Readonly<Record<string, string>> = {
  "Pulumi.yaml": lines(
    "# Keep this name: it is part of the URN of every resource.",
    "name: hybrid",
    "description: One Talos Kubernetes cluster and its platform.",
    "main: start.js",
    "runtime:",
    "  name: nodejs",
    "  options:",
    "    # start.js runs TypeScript, and starts faster.",
    "    typescript: false",
  ),
  "start.js": lines(
    "// Pulumi starts here. This runs index.ts and custom/ without a build.",
    'module.exports = require("hybrid/start");',
  ),
  "index.ts": lines(
    'import { hybridStack } from "hybrid";',
    "",
    "// The stack file describes the cluster. Your own resources belong in custom/index.ts.",
    "export = hybridStack();",
  ),
  "tsconfig.json": lines(
    "{",
    '  "extends": "hybrid/tsconfig.json",',
    '  "include": ["index.ts", "custom/index.ts"]',
    "}",
  ),
  "policies/PulumiPolicy.yaml": lines(
    "description: The policy pack of hybrid. Its settings are in the stack file.",
    "main: start.js",
    "runtime:",
    "  name: nodejs",
    "  options:",
    "    typescript: false",
  ),
  "policies/package.json": lines(
    '{ "name": "hybrid-cluster-policies", "version": "1.0.0", "private": true, "main": "start.js" }',
  ),
  "policies/start.js": lines('require("hybrid/policies");'),
  // The manual passes this file to `--overrides` of the plan guard, which fails without it.
  "plan-guard.yaml": lines(
    "# Accepted violations of the plan guard. A refused plan prints the entries to add.",
    "# See node_modules/hybrid/docs/pulumi/deploy.md#the-plan-guard.",
  ),
  "renovate.json": renovateFile,
  [npmrcName]: lines(
    "# npm 12 needs this to install hybrid from Git. It allows only the Git URLs in package.json.",
    allowGitSetting,
  ),
  ".gitignore": lines(
    "node_modules/",
    ".tools/",
    ".lab/",
    "dist/",
    "/restore.*.json",
    "",
    "# Secrets that commands write here.",
    "/backups/",
    "/etcd-snapshots/",
    "/export/",
    "/keys/",
    "identity.txt",
    "kubeconfig",
    "talosconfig",
    "tls.crt",
    "tls.key",
  ),
};
