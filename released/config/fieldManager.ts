export * from "../../config/fieldManager";
