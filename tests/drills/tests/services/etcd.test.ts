import { drills, etcdNeeds } from "../../backups/etcd/drills";
import { describeScenarios } from "./ownProcess";

describeScenarios("etcd", drills.length, etcdNeeds);
