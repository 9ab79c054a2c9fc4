export * from "../../config/sections/policy";

/** Monthly limit for volumes and snapshots, unless the stack file has one. */
export const defaultStorageEuros = 2;
