import type { ResourceValidationArgs } from "@pulumi/policy";
import { eachObject } from "./kubernetesObjects";
import { isRecord, valueAt } from "../../base/values";

/** Settings of a PowerDNS server by name. */
export interface PowerDnsSettings {
  readonly subject: () => string;
  readonly settings: ReadonlyMap<string, string>;
}

const settingLine = /^\s*([a-z][a-z0-9-]*)\s*\+?=\s*(.*?)\s*$/;

function parse(text: string): ReadonlyMap<string, string> {
  return new Map(
    text.split("\n").flatMap((line) => {
      const [, key, value] = settingLine.exec(line) ?? [];
      return key === undefined || value === undefined ? [] : [[key, value] as const];
    }),
  );
}

/** PowerDNS settings in ConfigMaps. No rule reads those in Secrets. */
export function powerDnsSettings(resource: ResourceValidationArgs): readonly PowerDnsSettings[] {
  const found: PowerDnsSettings[] = [];
  eachObject(resource, (manifest) => {
    if (manifest.kind !== "ConfigMap") return;
    const data = valueAt(manifest.object, "data");
    if (!isRecord(data)) return;
    for (const key of Object.keys(data).filter((name) => /(?:^|[.-])pdns.*\.conf$/.test(name))) {
      const settings = parse(String(data[key]));
      found.push({ subject: () => `${manifest.subject} ${key}`, settings });
    }
  });
  return found;
}
