import { lstatSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { hasEngine } from "../../../base/pulumi/run";

/*
 * The Kubernetes plugin copies its kubeconfig to a temporary file, and never deletes it. It has no setting for that.
 * Only a `helm.v4.Chart` reads the file, and only while the program runs.
 */

/** Removes the plugin's files of one cluster, also those of earlier runs. @param authority as a kubeconfig has it */
export function removeKubeconfigs(authority: string, directory = tmpdir()): void {
  const quietly = (work: () => void): void => {
    try {
      work();
    } catch {
      // It belongs to another user, or another run has removed it.
    }
  };
  quietly(() => {
    for (const name of readdirSync(directory)) {
      const file = path.join(directory, name);
      if (!/^kubeconfig\d{5,10}$/.test(name)) continue;
      quietly(() => {
        if (lstatSync(file).isFile() && readFileSync(file, "utf8").includes(authority))
          rmSync(file);
      });
    }
  });
}

/** Removes them when the program ends. @param authority the cluster's certificate in base64 */
export function removeKubeconfigsAtExit(authority: pulumi.Output<string>): void {
  if (!hasEngine()) return;
  authority.apply((known) =>
    process.once("exit", () => {
      removeKubeconfigs(known);
    }),
  );
}
