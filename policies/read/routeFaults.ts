import type { ResourceValidationArgs } from "@pulumi/policy";
import { highestWeight } from "../../config/names/routeWeight";
import { visitorAddress } from "../../config/names/visitorHeaders";
import { sum } from "../../base/sum";
import { formatJson, valueAt } from "../../base/values";
import type { Report } from "../engine/rule";
import { collectUnknowns } from "../engine/unknown";
import { eachObject } from "./kubernetesObjects";
import { listAt } from "../../base/lists";

/* All HTTPS host names share one route table, which Envoy loads or rejects as a whole. */

/** Whether Envoy rejects a value, whether it may, and what is expected instead. */
type Verdict = readonly [now: boolean, possibly: boolean, expected: string];

const mostEqual = (items: readonly unknown[]): number =>
  Math.max(
    1,
    ...items
      .map(formatJson)
      .map((json, _, all) => all.filter((candidate) => candidate === json).length),
  );

/** Cilium drops a backend without a Service, and joins the backends of equal host names and matches. */
function ofWeights(weights: readonly number[], copies: () => number): Verdict {
  const total = sum(weights);
  const isRisky = weights.some((weight) => weight === 0 || weight > highestWeight);
  const now =
    isRisky && (total === 0 ? weights.length * copies() > 1 : total * copies() >= 2 ** 32);
  return [now, isRisky, `weights from 1 to ${highestWeight}`];
}

/** Estimates the instructions of RE2, of which Envoy allows 100. A literal start costs none. */
function ofExpression(text: string): Verdict {
  const atom = /(\[(?:\\.|[^\]])+\]|\\.|[^()*+?^$])(?:\{(?:\d+,)?(\d+),?\})?/g;
  const atoms = [...text.replace(/^\^(\\\W|[\w/:-])*/, "").matchAll(atom)];
  const size = (wide: RegExp, cost: number): number =>
    sum(atoms.map(([piece, , count = 1]) => Number(count) * (wide.test(piece) ? cost : 1)));
  const now = !/\||\(\?|\)\{|\\[pPx]/.test(text) && size(/^(\.|\[\^|\\w)/, 2) > 100;
  return [now, size(/^(\.|\[|\\\w)/, 4) > 50 || /\)\{|\\p/i.test(text), "a smaller expression"];
}

function ofText(path: string, text: string, parent: unknown): Verdict | undefined {
  if (/Modifier\.(remove\[\d+\]|.*name)$/.test(path))
    return [/^(host$|:|$)|[\0\r\n]/i.test(text), false, "the name of a header other than Host"];
  if (/Modifier\..*value$/.test(path)) {
    const rest = text.replaceAll(/%([A-Z][A-Z_]{2}\w*(\([^)]*\))?(:\d+)?)?%/g, "");
    const hasVariable = text !== visitorAddress && text.replaceAll("%%", "") !== rest;
    return [/[%\0\r\n]/.test(rest), hasVariable, "one line, with %% for a percent sign"];
  }
  if (/\.replace\w+$/.test(path)) return [/[\0\r\n]/.test(text), false, "one line"];
  if (path.includes(".allowOrigins[") && text.includes("*"))
    return [text.length > 110, text.length > 90, "a shorter origin"];
  const isExpression = !path.endsWith(".name") && valueAt(parent, "type") === "RegularExpression";
  return isExpression ? ofExpression(text) : undefined;
}

/** The check of a rule: the values of routes that Envoy rejects now, or the others that it may reject. */
export const routeFaults =
  (when: "now" | "possibly") =>
  (resource: ResourceValidationArgs, _settings: unknown, report: Report): void => {
    eachObject(resource, (route) => {
      if (!/^gateway\.networking\.k8s\.io (HTTP|GRPC)Route$/.test(`${route.group} ${route.kind}`))
        return;
      const spec = valueAt(route.object, "spec");
      const judge = (path: string, value: unknown, verdict?: Verdict): void => {
        const [now, possibly, expected = ""] = verdict ?? [];
        const actual = `${path} is ${formatJson(value)}`;
        if (when === "now" ? now : possibly && !now)
          report({ subject: route.subject, actual, expected });
      };
      const visit = (path: string, parent: unknown, key: string) => (): void => {
        // The name of a Service is often unknown, and no fault.
        if (/backendRef(s\[\d+\]\.(name|namespace|port))?$/.test(path)) return;
        const value: unknown = Reflect.get(Object(parent) as object, key);
        if (typeof value === "string") judge(path, value, ofText(path, value, parent));
        if (typeof value !== "object") return;
        if (key === "backendRefs") {
          const weights = listAt(value).map((backend) => Number(valueAt(backend, "weight") ?? 1));
          const copies = (): number =>
            mostEqual(listAt(spec, "hostnames")) * mostEqual(listAt(parent, "matches"));
          judge(`${path}[].weight`, weights, ofWeights(weights, copies));
        }
        const below = (at: string) => (Array.isArray(value) ? `${path}[${at}]` : `${path}.${at}`);
        collectUnknowns(Object.keys(value ?? {}).map((at) => visit(below(at), value, at)));
      };
      visit("spec.rules", spec, "rules")();
    });
  };
