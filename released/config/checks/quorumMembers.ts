export * from "../../../config/checks/quorumMembers";
