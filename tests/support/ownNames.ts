import * as pulumi from "@pulumi/pulumi";
import { resolveOwnNames } from "../../components/hybridCluster/services/ownNames";
import type { Settings } from "../../config/sections/settings";
import { validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { exampleInput } from "./examples";
import { record, type Recorded } from "./record";

/** The example `home` with other sections. @throws Error if they are invalid */
export function homeSettings(sections: object = {}): Settings {
  const { settings, problems } = validate({ ...exampleInput("home"), ...sections }, features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

/** The policy, its binding and the patch of CoreDNS' ConfigMap; or nothing. */
export async function ownNameObjects(settings: Settings): Promise<readonly Recorded[]> {
  const recorded = await record((opts) => {
    const parent = new pulumi.ComponentResource("test:index:Network", "network", {}, opts);
    return resolveOwnNames("own-names", settings, { parent });
  });
  return recorded.filter(({ custom }) => custom);
}
