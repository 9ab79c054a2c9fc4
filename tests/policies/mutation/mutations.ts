import { clusterFaults } from "./clusterFaults";
import { costFaults } from "./costFaults";
import { databaseFaults } from "./databaseFaults";
import { machineFaults } from "./machineFaults";
import type { Mutation } from "./mutants";
import { networkFaults } from "./networkFaults";
import { nodeFaults } from "./nodeFaults";
import { overrideFaults } from "./overrideFaults";
import { packFaults } from "./packFaults";
import { placementFaults } from "./placementFaults";
import { podFaults } from "./podFaults";
import { serviceFaults } from "./serviceFaults";
import { storageFaults } from "./storageFaults";

/** Faults of the production program by the rule that reports them. */
export const mutations: Readonly<Record<string, Mutation>> = {
  ...clusterFaults,
  ...networkFaults,
  ...machineFaults,
  ...nodeFaults,
  ...placementFaults,
  ...databaseFaults,
  ...podFaults,
  ...serviceFaults,
  ...storageFaults,
  ...costFaults,
  ...overrideFaults,
  ...packFaults,
};
