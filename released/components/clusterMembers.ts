export * from "../../components/members/members";
