import { drills, proxyNeeds } from "../../network/proxy/drills";
import { describeScenarios } from "./ownProcess";

describeScenarios("proxy", drills.length, proxyNeeds);
