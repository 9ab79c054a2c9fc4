import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { runDrills } from "../../grounds/daemons/run";
import { drills, etcdNeeds } from "./drills";
import { EtcdStage } from "./stage";

/*
 * `node start.js tests/drills/backups/etcd/main.ts [--report <file>]`: the drill of etcd snapshots. Exit code 0: passed;
 * 1: failed; 3: a prerequisite is missing.
 */

runInside(
  __filename,
  () => missingPrerequisites(etcdNeeds),
  async () => runDrills(await EtcdStage.open(), drills),
);
