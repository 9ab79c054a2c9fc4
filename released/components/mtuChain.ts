export * from "../../components/mtuChain";
