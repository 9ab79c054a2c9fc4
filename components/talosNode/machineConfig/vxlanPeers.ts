import { textAt, valueAt } from "../../../base/json";
import { warn } from "../../../config/problems/wording";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import { deployedResources } from "../../../base/pulumi/stackState";
import { serializeDocument } from "./document";
import { lanRules, worksWithoutTunnels } from "./lanRules";

/** Adds the workers that a program creates after its cluster to the firewall rules of every node. */
export class VxlanPeers {
  readonly #declared: string[] = [];
  #all: Promise<readonly string[]> | undefined;

  public constructor(private readonly settings: Settings) {}

  /** @returns what replaces the rules among the serialized documents of the node */
  public register(node: NodeSettings): ReadonlyMap<string, Promise<string>> {
    const { settings } = this;
    if (node.site !== "home" || !worksWithoutTunnels(settings)) return new Map();
    this.#declared.push(node.address);
    const rulesWith = (added: readonly string[]): readonly string[] =>
      lanRules(settings, node, added).map(serializeDocument);
    const rules = (this.#all ??= this.#addresses()).then(async (all) => {
      if (!all.includes(node.address)) {
        await warn(
          `${node.name}: is created after an 'await', so the other nodes accept its pod traffic only through KubeSpan. Fix: deploy once more`,
        );
      }
      return rulesWith(all);
    });
    return new Map(
      rulesWith([]).map((rule, index) => [rule, rules.then((all) => all[index] ?? rule)]),
    );
  }

  /** Only the state has a worker that the program creates after an `await`. */
  async #addresses(): Promise<readonly string[]> {
    const names = this.settings.nodes.map(({ name }) => name);
    const deployed = Object.values(await deployedResources()).filter(
      (resource) =>
        textAt(resource, "type") === resourceType.talosNode &&
        textAt(resource, "outputs", "site") === "home" &&
        valueAt(resource, "outputs", "isInStackFile") !== true &&
        !names.includes(textAt(resource, "outputs", "hostname")),
    );
    return [
      ...this.#declared,
      ...deployed.flatMap((deployedNode) => textAt(deployedNode, "outputs", "address") || []),
    ];
  }
}
