import { createHash } from "node:crypto";
import { textAt, valueAt } from "../../../base/json";
import type { ChartExtras } from "./model";

const chart = (name: string, checksumSwitch: string) =>
  ({
    annotations: (workload, { server }) => {
      if (workload !== name || valueAt(server, checksumSwitch) !== true) return {};
      const config = textAt(server, "ha", "raft", "config") || textAt(server, "ha", "config");
      const digest = createHash("sha256").update(config).digest("hex");
      return { [`${name}.hashicorp.com/config-checksum`]: digest };
    },
  }) satisfies ChartExtras;

export const vaultCharts = {
  openbao: chart("openbao", "configAnnotation"),
  vault: chart("vault", "includeConfigAnnotation"),
};
