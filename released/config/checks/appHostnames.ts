export * from "../../../config/checks/applications/hostnames";
