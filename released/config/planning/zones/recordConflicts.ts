export * from "../../../../config/model/dns/recordConflicts";
