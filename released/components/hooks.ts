export { errorHook, report, resourceHook } from "../../components/run/hooks";
