export * from "../../config/deployedVersions";
