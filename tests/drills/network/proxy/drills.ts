import type { Needs } from "../../grounds/daemons/prerequisites";
import type { Drill } from "../../harness/drill";
import { limits, openAi, origins } from "./clients";
import { prompts } from "./prompts";
import { caddy, nginx, type Proxy } from "./proxies";
import type { ProxyDrill } from "./proxyDrill";
import { requests, rotation } from "./requests";
import { sessions } from "./sessions";
import type { ProxyStage } from "./stage";
import { abandoned, stalled, streaming } from "./streams";

export const proxyNeeds: Needs = {
  commands: { nginx: "nginx", caddy: "caddy" },
  files: { "/usr/lib/nginx/modules/ngx_http_js_module.so": "libnginx-mod-http-js" },
};

/** Both proxies must pass these. */
const common = [requests, rotation, origins, streaming, abandoned, stalled, openAi];

const withProxy = (proxy: Proxy, { options = {}, ...drill }: ProxyDrill): Drill<ProxyStage> => ({
  ...drill,
  name: `${proxy.name}: ${drill.name}`,
  run: async (context) => {
    await context.stage.start(proxy, options);
    await drill.run(context);
  },
});

export const drills: readonly Drill<ProxyStage>[] = [
  ...[...common, limits, prompts, sessions].map((drill) => withProxy(nginx, drill)),
  ...common.map((drill) => withProxy(caddy, drill)),
];
