import {
  createPlatform,
  EtcdSnapshots,
  GaleraDns,
  GpuInference,
  HybridCluster,
  sharedGateway,
  TalosNode,
  Vault,
} from "hybrid";
import { settings } from "./settings";

const cluster = new HybridCluster("prod", { settings, hasGateway: false });

new TalosNode("gpu-0", {
  cluster,
  node: {
    name: "gpu-0",
    site: "home",
    role: "worker",
    address: "10.2.2.2", // yours
    vmId: 2202,
    cores: 8,
    memoryMiB: 32768,
    systemDiskGiB: 128,
    // Yours: docs/features/inference.md shows how to read them.
    gpu: { pciPath: "0000:01:00", deviceId: "10de:2b85", subsystemId: "1043:8a30", iommuGroup: 14 },
  },
});

// The certificates of the Gateway need the DNS.
const dns = new GaleraDns("prod-dns", { cluster });
sharedGateway("prod-network", { cluster, dependsOn: [dns] });

const vault = new Vault("prod-vault", { cluster });
new EtcdSnapshots("prod-etcd", { cluster });

// The applications, the features and the backups of volumes that the settings describe.
const { loginSecret } = createPlatform({ cluster, vault, dns });
new GpuInference("prod-inference", { cluster, vault, loginSecret });

export = cluster.outputs;
