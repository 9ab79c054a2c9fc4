export { mayConnectTo, simulatedVariable } from "../../config/base/pulumi/simulatedRun";
