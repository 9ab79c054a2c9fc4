export * from "../../../components/apps/fromTypeScript";
