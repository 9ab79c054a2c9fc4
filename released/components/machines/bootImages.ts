export * from "../../../components/machines/bootImages";
