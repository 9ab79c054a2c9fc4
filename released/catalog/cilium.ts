export * from "../../catalog/cilium";
