export * from "../../../components/gate/leavingMembers";
