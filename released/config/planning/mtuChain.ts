export * from "../../../config/model/network/mtuChain";
