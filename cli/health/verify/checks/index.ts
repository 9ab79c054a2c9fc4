import { ok } from "../../checks/check";
import type { ClusterCheck } from "../check";
import type { CheckName } from "../checkNames";
import { delegation } from "./delegation";
import { dns } from "./dns";
import { etcd } from "./etcd";
import { gateway } from "./gateway";
import { https } from "./https";
import { kubeSpan } from "./kubeSpan";
import { login } from "./login";
import { models } from "./models";
import { nameServers } from "./nameServers";
import { network } from "./network";
import { policy } from "./policy";
import { registry } from "./registry";
import { services } from "./services";
import { vault } from "./vault";
import { volumes } from "./volumes";

const pods: ClusterCheck = {
  title: "starting a pod on each node",
  run: async ({ probes }) => {
    const { running, failures } = await probes();
    return [...running.map(({ node }) => ok(node.name, "pods start")), ...failures];
  },
};

export const checks: Readonly<Record<CheckName, ClusterCheck>> = {
  kubespan: kubeSpan,
  etcd,
  pods,
  network,
  services,
  dns,
  nameservers: nameServers,
  delegation,
  gateway,
  https,
  login,
  registry,
  policy,
  volumes,
  vault,
  models,
};
