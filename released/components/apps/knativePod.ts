export * from "../../../components/apps/knativePod";
