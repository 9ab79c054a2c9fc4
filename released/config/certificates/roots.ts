export * from "../../../config/model/network/trustedRoots";
