export * from "../../../catalog/apps/vaultwarden";
