export * from "../../../config/planning/mtuChain";
