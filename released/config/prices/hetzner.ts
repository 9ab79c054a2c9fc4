export * from "../../../config/prices/hetzner";
