export * from "../../config/simulatedRun";
