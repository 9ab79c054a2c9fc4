import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { Inventory } from "../../simulation/plugins/inventory";
import { Lifecycle, type Recorded } from "../../simulation/plugins/lifecycle";
import type { ProviderModel } from "../../simulation/plugins/model";
import type { Properties } from "../../simulation/plugins/values";
import { Store } from "../../simulation/store";

export interface Resource extends Recorded {
  readonly id: string;
  readonly type: string;
  readonly name: string;
}

/** A simulated provider with its own world. */
export class ProviderWorld {
  public readonly store = new Store(mkdtempSync(path.join(tmpdir(), "hybrid-world-")));
  public readonly lifecycle: Lifecycle;

  public constructor(providerOf: (store: Store) => ProviderModel, config: Properties = {}) {
    const provider = providerOf(this.store);
    this.lifecycle = new Lifecycle(provider, new Inventory(this.store, provider.name));
    this.lifecycle.config = config;
  }

  public async create(type: string, program: Properties, name = "res"): Promise<Resource> {
    const inputs = this.lifecycle.check({ type, name }, {}, program, "");
    expect(this.lifecycle.checkFailures({ type, name }, inputs)).toEqual([]);
    return { name, ...(await this.lifecycle.create({ type, name }, inputs)) };
  }

  public async update(resource: Resource, changes: Properties): Promise<Resource> {
    const inputs = this.lifecycle.check(
      resource,
      resource.inputs,
      { ...resource.inputs, ...changes },
      "",
    );
    return {
      ...resource,
      inputs,
      outputs: await this.lifecycle.update(resource, resource, inputs),
    };
  }

  /** Expects no drift of the resources, then deletes them in reverse order. */
  public async expectNoDriftAndDelete(
    all: readonly Resource[],
    unreadable?: RegExp,
  ): Promise<void> {
    for (const resource of all) {
      const { inputs, outputs } = resource;
      expect(await this.lifecycle.read(resource, resource)).toMatchObject({ inputs, outputs });
    }
    for (const resource of all.toReversed()) {
      await this.lifecycle.delete(resource, resource);
      if (unreadable?.test(resource.type) === true) continue;
      expect(await this.lifecycle.read(resource, resource)).toBeUndefined();
    }
  }

  public dispose(): void {
    this.store.close();
    rmSync(this.store.directory, { recursive: true, force: true });
  }
}
