export * from "../../../components/gate/gateError";
