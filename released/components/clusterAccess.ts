export * from "../../components/members/access";
