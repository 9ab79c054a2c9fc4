import type { Privileges } from "../../../plans/feature";

export const privilegesIn = (namespace: string): Privileges => ({
  namespaces: [namespace],
  hostNetwork: [`${namespace}/node-exporter`],
  privileged: [`${namespace}/node-exporter`, `${namespace}/agent`],
  gpuReaders: [`${namespace}/gpu-exporter`],
});
