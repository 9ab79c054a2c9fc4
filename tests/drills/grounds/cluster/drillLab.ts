import { cpSync, existsSync } from "node:fs";
import path from "node:path";
import { parseDocument } from "yaml";
import { chartIn } from "../../../../cli/base/tools/chart";
import { writeProjectFiles } from "../../../../cli/deploy/interview/project";
import { Lab, LabError, type LabOptions } from "../../../../lab/lab";
import { networkSettings } from "../../../../simulation/network/network";
import { changeSetting } from "../../../../simulation/settings";
import { acceptLoopback, installPackage, stack } from "../../harness/owner";
import { openAccounts } from "../../../../lab/hetznerApi";
import { type OwnerVendors, serveOwnerVendors } from "./vendors";

/** The public address of the home network. It is not contacted. `hybrid up` refuses that of the examples. */
export const homeAddress = "5.6.7.8";
const withHomeAddress = (text: string): string => text.replaceAll("203.0.113.7", homeAddress);

/** A lab with an ordinary stack in an owner's project, whose vendors have their HTTP APIs. */
export class DrillLab extends Lab {
  public readonly project: string;
  /** Where the bucket of `hybrid:backup` is expected. */
  public readonly bucketHost: string;
  #vendors: OwnerVendors | undefined;

  public constructor(options: LabOptions) {
    const project = path.join(options.directory, "project");
    super({ ...options, ordinary: { project, stack } });
    this.project = project;
    this.bucketHost = `${this.networks.homePrefix}.250:9440`;
  }

  public get vendors(): OwnerVendors {
    if (this.#vendors === undefined) throw new LabError("the lab has not started");
    return this.#vendors;
  }

  public override async start(): Promise<void> {
    this.#vendors ??= await serveOwnerVendors(this.world, {
      ...openAccounts(),
      publicAddress: homeAddress,
    });
    if (!existsSync(this.forOperators.configFile)) {
      installPackage(this.project);
      writeProjectFiles(this.project);
      const chartOf = (directory: string): string => chartIn(path.join(directory, ".tools"));
      cpSync(chartOf(this.root), chartOf(this.project), { recursive: true });
      const { code, output } = await this.initStack();
      if (code !== 0) throw new LabError(`'pulumi stack init' failed: ${output}`);
      if (this.adopted === undefined)
        changeSetting(this.world, networkSettings.homeAddress, homeAddress);
    }
    await super.start();
  }

  public override adopt(text: string): string {
    return super.adopt(withHomeAddress(text));
  }

  /** Also leads the stack to the lab's Proxmox and bucket. */
  public override configure(stackFile: string): void {
    const file = parseDocument(withHomeAddress(stackFile));
    const replace = (keys: readonly string[], values: object): void => {
      if (!file.hasIn(["config", ...keys])) return;
      for (const [key, value] of Object.entries(values))
        file.setIn(["config", ...keys, key], value);
    };
    replace(["hybrid:sites", "home", "proxmox"], {
      endpoint: this.vendors.proxmox,
      insecure: !file.hasIn(["config", "hybrid:sites", "home", "proxmox", "ca"]),
    });
    replace(["hybrid:backup"], { bucket: "drill", endpoint: `http://${this.bucketHost}` });
    acceptLoopback(file, this.networks);
    super.configure(file.toString());
  }

  public override remove(): Promise<void> {
    this.#vendors?.close();
    return super.remove();
  }
}
