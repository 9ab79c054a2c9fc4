export * from "../../catalog/chartVersion";
