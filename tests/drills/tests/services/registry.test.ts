import { drills, registryNeeds } from "../../apps/registry/drills";
import { describeScenarios } from "./ownProcess";

describeScenarios("registry", drills.length, registryNeeds);
