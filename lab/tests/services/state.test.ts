import { quickDrills, stateNeeds } from "../../state/drills";
import { describeScenarios } from "./ownProcess";

describeScenarios("state", quickDrills.length, stateNeeds, "--quick");
