export * from "../../../config/model/images/knownImages";
