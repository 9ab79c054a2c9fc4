export * from "../../config/base/kubernetes/fieldManager";
