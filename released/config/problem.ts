export * from "../../config/problem";
export { type Change } from "../../config/fix";
export { changesOf, removeCommand, setCommand } from "../../config/untypedFix";
