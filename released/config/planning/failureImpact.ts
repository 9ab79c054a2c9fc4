export * from "../../../config/model/cluster/failureImpact";
