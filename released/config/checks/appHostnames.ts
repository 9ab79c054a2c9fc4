export * from "../../../config/checks/appHostnames";
