import type { Drill } from "../../harness/drill";
import type { ProxyOptions } from "./proxies";
import type { ProxyStage } from "./stage";

/** A scenario, for which the proxy starts with these options. */
export interface ProxyDrill extends Drill<ProxyStage> {
  readonly options?: ProxyOptions;
}
