export * from "../../../components/machines/imageBuild";
