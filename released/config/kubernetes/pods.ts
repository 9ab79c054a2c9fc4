export { podsOfPlan, steadyLimitMiB } from "../../../config/model/cluster/pods";
