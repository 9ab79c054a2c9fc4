import { minorDistance } from "../../../config/versions";
import type { Stack } from "../../stack/cluster/administrator";

/** The deprecated APIs in the metrics of an API server, one line each. */
export const deprecatedApisIn = (metrics: string, target: string): readonly string[] =>
  [...metrics.matchAll(/^apiserver_requested_deprecated_apis(\{.*\}) 1$/gm)].map(
    ([, labels = ""]) => {
      const label = (name: string): string =>
        new RegExp(`[{,]${name}="([^"]*)"`).exec(labels)?.[1] ?? "";
      const api = `${[label("group"), label("version")].filter(Boolean).join("/")} ${label("resource")}`;
      const removal = label("removed_release");
      if (removal === "") return `${api}: no removal is planned`;
      return minorDistance(removal, target) < 0
        ? `${api}: will be removed in ${removal}`
        : `${api}: REMOVED in ${removal}; its clients fail after this upgrade`;
    },
  );

/** Each API server knows only the requests that it has served since its start. */
export async function deprecatedApis({ api }: Stack, target: string): Promise<readonly string[]> {
  const metrics = [...api.connections.values()].map((connection) =>
    connection.askText({ method: "GET", path: "/metrics" }),
  );
  return [...new Set(deprecatedApisIn((await Promise.all(metrics)).join("\n"), target))].sort();
}
