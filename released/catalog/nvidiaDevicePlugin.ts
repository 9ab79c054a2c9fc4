export * from "../../catalog/nvidiaDevicePlugin";
