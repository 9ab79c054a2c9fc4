import { expectWholeCluster } from "../talosCluster/checks";
import { again } from "../talosCluster/deployments";
import { scenariosAfter } from "../talosCluster/drills";
import { runOnTalos } from "../talosCluster/run";
import { authorityFile } from "./discovery";
import { join, verifyAll, vxlan } from "./firstDay";
import { lostNode } from "./lostNode";
import { connect, routerAddress } from "./network";
import { bootWithoutDiscovery, cutLink, discoveryReturnsEmpty, newAddress } from "./outages";
import { names, workers } from "./shape";

/* `node start.js tests/drills/nodes/twoSites/main.ts [--shape entry] [--only <scenario>] [--logs <directory>]` */

const scenario = scenariosAfter(join);
const variables = { NODE_EXTRA_CA_CERTS: authorityFile };

runOnTalos(__filename, { names, workers, connect, gateway: routerAddress, variables }, [
  scenario(
    "join",
    "'hybrid init' and 'hybrid up' create the cluster, and 'hybrid verify' passes",
    verifyAll,
  ),
  scenario("vxlan", "another device of the LAN does not reach the pod network", vxlan),
  scenario(
    "empty discovery",
    "tunnels outlast the service, but not its return without entries",
    discoveryReturnsEmpty,
  ),
  scenario(
    "no discovery",
    "a worker that boots without the service gets the right advice",
    bootWithoutDiscovery,
  ),
  scenario(
    "lost node",
    "'hybrid replace-node' deletes the entry that would cut the new node off",
    lostNode,
  ),
  scenario("new address", "the tunnels follow a new public address at home", newAddress),
  scenario("cut", "'hybrid verify' names the nodes behind a cut link", cutLink),
  scenario("again", "the cluster is complete, and 'hybrid up' changes nothing", async (context) => {
    await expectWholeCluster(context);
    await verifyAll(context);
    await again(context);
  }),
]);
