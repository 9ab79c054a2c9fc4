import { firewallRules } from "../../../../components/talosNode/machines/firewallRules";
import { publishedPorts } from "../../../../components/shared/gateway/publishedPorts";
import { root } from "../../../../base/root";
import { loadSettings } from "../../../support/loadSettings";
import { features } from "../../../../platform/features";
import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { runDrills, keepLogs } from "../../grounds/daemons/run";
import { drills, meshNeeds } from "./drills";
import { startMesh } from "../../grounds/daemons/mesh/kubeSpan";
import { administrator, buildNetwork } from "../../grounds/daemons/mesh/network";

/*
 * `node start.js tests/drills/network/mesh/main.ts [--only <part of a name>] [--report <file>] [--logs <directory>]`: the
 * mesh drill. It writes to etcd for at least 30 seconds, or for five minutes with SOAK=1. Exit code 0: passed;
 * 1: failed; 3: a prerequisite is missing.
 */

async function main(): Promise<number> {
  const settings = loadSettings(root, "prod", features);
  const network = {
    publishedPorts: publishedPorts(settings),
    adminCidrs: [`${administrator.address}/32`],
  };
  await buildNetwork(firewallRules(network));
  await startMesh();
  const { signal } = new AbortController();
  return runDrills({ signal, ...network, etcd: settings.cluster.etcd }, drills);
}

runInside(
  __filename,
  () => missingPrerequisites(meshNeeds),
  () =>
    main().finally(() => {
      keepLogs("/run");
    }),
);
