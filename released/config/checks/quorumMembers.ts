export * from "../../../config/checks/nodes/quorumMembers";
