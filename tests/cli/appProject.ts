import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { ApiError } from "../../components/shared/kubernetes/connection";
import { objectAt, textAt, valueAt } from "../../base/json";
import type { FakeClusterOptions } from "../support/fakeCluster";
import type { CommandInput } from "../support/runHybrid";
import { BackupCluster, bucket, wiki } from "./backups/cluster";

/* A project with the application wiki, whose volume is the folder `volume`. */

export const sections = {
  appBackups: bucket,
  apps: [wiki, { name: "git", use: "vaultwarden", hostname: "git.example.org" }],
};
export const deployment = "/apis/apps/v1/namespaces/wiki/deployments/wiki";
export const backupCronJob = "/apis/batch/v1/namespaces/wiki/cronjobs/backup";
const ready = { conditions: [{ type: "Ready", status: "True" }] };

/** It runs the command of `exec` in the folder `volume`. Each file `break-<n>` replaces its n-th call. */
const kubectl = `#!/bin/sh
echo >>calls; fault=break-$(wc -l <calls)
[ ! -e $fault ] || . ./$fault
until [ "$1" = -- ]; do shift; done; shift; cd volume; exec "$@"`;

export async function project(options?: FakeClusterOptions, stated: object = sections) {
  const cluster = await BackupCluster.start(stated, options);
  const { api, directory } = cluster;
  const write = (name: string, text: string): void => {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text, { mode: 0o700 });
  };
  for (const name of ["old/a", "old/b", "volume/own"]) write(name, name);
  write(".tools/bin/kubectl", kubectl);
  api.set("/api/v1/namespaces/wiki", {});
  const pod = "/api/v1/namespaces/wiki/pods/wiki";
  api.set(pod, {
    metadata: { labels: { "app.kubernetes.io/name": "wiki" } },
    spec: { containers: [{ name: "wiki" }] },
    status: {
      ...ready,
      containerStatuses: [{ name: "wiki", containerID: "1", state: { running: {} } }],
    },
  });
  cluster.answer = ({ path: own }) => {
    if (own.includes("/git/secrets/")) return {};
    return own === `${pod}/log` ? "2026-11-21T15:30:00Z hello\n" : undefined;
  };
  cluster.afterChange = ({ method, body }, own) => {
    if (method === "POST" && own.includes("/hybrid-copy")) api.set(own, { status: ready });
    if (own !== deployment) return;
    api.set(pod, objectAt(body, "spec", "template"));
    api.set(deployment, { metadata: { resourceVersion: String(api.changes.length) } });
  };
  api.set(deployment, { metadata: { resourceVersion: "0" } });
  const { answer } = api;
  api.answer = async (request) => {
    const answered = await answer(request);
    const [sent, current] = [request.body, api.objects.get(request.path)].map((one) =>
      textAt(one, "metadata", "resourceVersion"),
    );
    if (sent && sent !== current) throw new ApiError(409, "Conflict", "it has been modified");
    return answered;
  };
  const snapshots = JSON.stringify([{ id: "a1", time: "2026-01-01T03:00:00Z", hostname: "wiki" }]);
  cluster.run = () => `${snapshots}\nsnapshot b2 saved`;
  const hybrid = (line: string, more: Partial<CommandInput> = {}) =>
    cluster.hybrid(line, {
      programs: { sh: "real", kubectl: () => ({}) },
      ...more,
      env: { PATH: `${directory}/.tools/bin:${process.env["PATH"] ?? ""}`, ...more.env },
    });
  return {
    cluster,
    api,
    write,
    hybrid,
    files: () => readdirSync(path.join(directory, "volume")).toSorted(),
    jobs: () => [...api.objects.keys()].filter((one) => one.includes("/jobs/")),
    runs: () =>
      [
        valueAt(api.objects.get(deployment), "spec", "replicas") === 1,
        valueAt(api.objects.get(backupCronJob), "spec", "suspend") !== true,
      ].every(Boolean),
  };
}
