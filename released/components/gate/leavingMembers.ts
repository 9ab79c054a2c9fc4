export * from "../../../components/guards/leavingMembers";
