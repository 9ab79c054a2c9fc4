import { stateNeeds } from "../../state/drills";
import { describeScenarios } from "../services/ownProcess";

describeScenarios("state", 1, stateNeeds, "--only", "sheet");
