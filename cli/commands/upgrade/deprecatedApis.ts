import { minorDistance } from "../../../base/versions";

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
