import { hasGpu } from "../../config/model/nodes/labels";
import { prodNodes } from "./settings";

/** The nodes of prod, with one GPU node for each card. A card overrides the keys of an RTX 5090 in its own slot. */
export const nodesWithCards = (...cards: readonly object[]): readonly object[] => [
  ...Object.values(prodNodes).filter((node) => !hasGpu(node)),
  ...cards.map((card, index) => ({
    ...Object.values(prodNodes).find(hasGpu),
    name: `talos-pve-gpu-${index}`,
    address: `10.2.2.${2 + index}`,
    vmId: 2_202 + index,
    gpu: {
      pciPath: `0000:0${1 + index}:00`,
      deviceId: "10de:2b85",
      subsystemId: "1043:8a30",
      iommuGroup: 14 + index,
      ...card,
    },
  })),
];
