import type { Settings } from "../schema";

type Gateway = Pick<Settings["gateway"], "proxy">;

/** Name of the Gateway's listener for plain HTTP, which accepts all host names. */
export const httpListener = "http";

/** Whether the Gateway terminates TLS. Otherwise the owner's proxy does, and all routes use `httpListener`. */
export const terminatesTls = ({ proxy }: Gateway = {}): boolean => proxy?.tls !== false;
