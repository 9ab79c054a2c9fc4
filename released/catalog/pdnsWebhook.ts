export * from "../../catalog/pdnsWebhook";
