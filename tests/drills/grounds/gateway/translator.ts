import { spawn } from "node:child_process";
import { globSync } from "node:fs";
import { createInterface } from "node:readline";
import type { JsonObject } from "../../../../base/json";
import { root } from "../../../../base/root";
import { programOf } from "../daemons/prerequisites";

export interface Translation {
  /** Envoy's listeners, route tables and clusters. */
  readonly resources?: readonly JsonObject[];
  /** The HTTPRoutes, with the status that Cilium gives them. */
  readonly routes?: readonly JsonObject[];
  /** Why Cilium gives Envoy nothing. */
  readonly refusal?: string;
}

const definitions = [
  ".tools/charts/gateway-api-crds/templates/*_{gateway*,*routes}.yaml",
  ".tools/cilium/ciliumgatewayclassconfigs.yaml",
];

/** What the reconciler reads. */
const kinds: ReadonlySet<unknown> = new Set([
  ..."GatewayClass CiliumGatewayClassConfig Gateway HTTPRoute GRPCRoute TLSRoute".split(" "),
  ..."BackendTLSPolicy ReferenceGrant Namespace Service".split(" "),
]);

/** The pinned Cilium's reconciler of Gateways: tools/go/cilium/gateway-translator. */
export class Translator {
  readonly #child = spawn(programOf("gateway-translator"), globSync(definitions, { cwd: root }), {
    cwd: root,
    stdio: ["pipe", "pipe", "inherit"],
  });
  readonly #lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();

  /** @param config the data of the ConfigMap `cilium-config` */
  public async translate(config: JsonObject, all: readonly JsonObject[]): Promise<Translation> {
    const objects = all.filter(({ kind, type }) => kinds.has(kind) || type === "kubernetes.io/tls");
    this.#child.stdin.write(`${JSON.stringify({ config, objects })}\n`);
    const line = await this.#lines.next();
    if (line.done === true) throw new Error("gateway-translator: has ended, see above");
    return JSON.parse(line.value) as Translation;
  }
}
