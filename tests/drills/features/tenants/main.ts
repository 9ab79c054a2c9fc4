import { mkdirSync } from "node:fs";
import path from "node:path";
import { root } from "../../../../base/root";
import { run } from "../../grounds/daemons/command";
import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../grounds/daemons/run";
import { programs } from "../../grounds/realNode/gitops/flux";
import { deployments } from "./deployments";
import { isolation, removal } from "./isolation";
import { ordinaryNeeds } from "./needs";
import { Stage } from "./stage";

/** Not below /run, which is empty for Flux and sshd. Only this drill sees what it mounts here. */
const directory = path.join(root, ".tools", "drill-tenants");

const needs = {
  commands: { git: "git", openssl: "openssl", "ssh-keyscan": "openssh-client" },
  programs: [...programs, "sshd", "kubectl", "helm", "kube-apiserver"],
};

runInside(
  __filename,
  () => missingPrerequisites(needs),
  async () => {
    mkdirSync(directory, { recursive: true });
    await run("mount", ["-t", "tmpfs", "tmpfs", directory]);
    try {
      const stage = new Stage(directory);
      await stage.start();
      return await runDrills(stage, [isolation, ...deployments, ordinaryNeeds, removal]);
    } finally {
      keepLogs(directory);
    }
  },
);
