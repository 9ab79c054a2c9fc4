import assert from "node:assert";
import * as pulumi from "@pulumi/pulumi";
import {
  type ClusterSettings,
  createPlatform,
  EtcdSnapshots,
  GaleraDns,
  GpuInference,
  HybridCluster,
  hybridStack,
  setMocks,
  sharedGateway,
  Vault,
} from "../../api";
import { requirePlatform } from "../../components/hybridCluster/unreadSections";
import { compositionOf } from "../../components/shared/run/composition";
import { allSecretKeys } from "../../config/names/coreSecrets";
import { gatewayApiChart } from "../../config/run/gatewayApiChart";
import { features } from "../../platform/features";
import { validate } from "../../platform/settings/validate";
import { parseStackFile } from "../../platform/stackFile/stackText";
import { completeText, exampleInput } from "../support/examples";
import { type Rendered, renderStack } from "../support/renderStack";

function compose(settings: ClusterSettings): Readonly<Record<string, unknown>> {
  const { name } = settings.cluster;
  const cluster = new HybridCluster(name, {
    settings,
    hasGateway: false,
    gatewayApiChart: gatewayApiChart(),
  });
  const dns = new GaleraDns(`${name}-dns`, { cluster });
  sharedGateway(`${name}-network`, { cluster, dependsOn: [dns] });
  const vault = new Vault(`${name}-vault`, { cluster });
  new EtcdSnapshots(`${name}-etcd`, { cluster });
  const { loginSecret } = createPlatform({ cluster, vault, dns });
  if (settings.inference?.hostname)
    new GpuInference(`${name}-inference`, { cluster, vault, loginSecret });
  return cluster.outputs;
}

/** Certificates, signatures and salted hashes differ in each run. */
const isRandom = ({ type }: Rendered): boolean =>
  /:Secret$|^pulumi:providers:kubernetes/.test(type);

const comparable = (resources: readonly Rendered[]): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    resources.map((resource) => [
      [...resource.parents, resource.type, resource.name].join(" "),
      {
        inputs: isRandom(resource) ? resource.inputs["metadata"] : resource.inputs,
        dependsOn: [...new Set(resource.dependsOn)].toSorted(),
      },
    ]),
  );

it("creates the same resources and outputs from settings in code as from the complete stack file", async () => {
  const text = completeText("hybrid");
  const { policy: _policy, ...settings } = parseStackFile(text, features).sections;
  const names: (readonly string[])[] = [];
  const noting = (program: () => object) => (): object => {
    const outputs = program();
    names.push(Object.keys(outputs).toSorted());
    return outputs;
  };
  const ofFile = await renderStack(text, noting(hybridStack));
  const ofCode = await renderStack(
    text,
    noting(() => {
      // Only the secrets and the policy stay in the configuration.
      const stored = Object.entries(pulumi.runtime.allConfig()).filter(
        ([key]) => !(key.replace("hybrid:", "") in settings),
      );
      pulumi.runtime.setAllConfig(Object.fromEntries(stored));
      return { ...compose(settings as unknown as ClusterSettings), custom: {} };
    }),
  );
  expect(ofFile.length).toBeGreaterThan(400);
  expect(comparable(ofCode)).toEqual(comparable(ofFile));
  expect(names[1]).toEqual(names[0]);
});

it("names each secret that the platform lacks, before it creates a resource", async () => {
  await setMocks();
  pulumi.runtime.setAllConfig({});
  const secrets = Object.fromEntries(allSecretKeys.map((key) => [key, key]));
  const app = { name: "shop", image: "shop:1.0.0", port: 80, secrets: { KEY: { config: "key" } } };
  const settings = { ...exampleInput("one-vps"), apps: [app] } as unknown as ClusterSettings;
  const cluster = new HybridCluster("demo", { settings, secrets });
  const vault = new Vault("demo-vault", { cluster });
  expect(() => createPlatform({ cluster, vault })).toThrow(/expected the secret apps:key/);
  await pulumi.runtime.disconnect();
});

it("refuses a feature that no call of createPlatform creates", async () => {
  await setMocks();
  const written = { ...exampleInput("one-vps"), postgres: {} };
  const { settings } = validate(written, features);
  assert(settings);
  const composition = Object.assign(compositionOf(settings), { written });
  await expect(requirePlatform(settings)).rejects.toThrow(
    /settings\.postgres: needs the feature postgres, but the program does not call createPlatform/,
  );
  composition.components.set("demo-platform", "Platform");
  await expect(requirePlatform(settings)).resolves.toBeUndefined();
});
