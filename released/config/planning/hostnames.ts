export * from "../../../config/planning/hostnames";
