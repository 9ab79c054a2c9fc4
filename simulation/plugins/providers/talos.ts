import { messageOf } from "../../../base/messageOf";
import type { MachineVendor } from "../../machine";
import { machineVendors } from "../../machineVendors";
import { setting } from "../../settings";
import type { Store } from "../../store";
import { MachineApi } from "../../talos/machineApi";
import { generateConfiguration, patchConfiguration } from "../../talos/talosctl";
import { talosBridgeSetting } from "../bridge";
import { text, texts } from "../inputs";
import {
  type ProviderModel,
  type ResourceModel,
  VendorError,
  withOfficialBehavior,
} from "../model";
import { talosTable } from "../tables/talos";
import { type Properties, isProperties, secret } from "../values";
import { type AwaitApi, bootstrap } from "./talos/bootstrap";
import { administratorKubeconfig, kubeconfig } from "./talos/kubeconfig";
import { newMachineSecrets, secretsYaml } from "./talos/machineSecrets";
import { type RetryOptions, retry, type TalosApi, targetOf } from "./talos/request";
import { schematic } from "./talos/schematic";

interface TalosOptions {
  readonly vendors?: readonly MachineVendor[];
  /** Waits until the Kubernetes API of a control plane responds. Set only with a real control plane. */
  readonly awaitApi?: AwaitApi;
  /** Waits until the real control plane has noticed an updated machine config. */
  readonly awaitConfiguration?: (options: RetryOptions) => Promise<void>;
  /** Default: that of the simulated machines. */
  readonly api?: TalosApi;
}

const simulatedApi = (api: MachineApi): TalosApi => ({
  applyConfiguration: api.applyConfiguration.bind(api),
  bootstrap: api.bootstrap.bind(api),
  kubeconfig: (target) => administratorKubeconfig(api.kubernetesAccess(target)),
});

/** Adds the provider's summary to an error of `talosctl`. */
const failed =
  (summary: string) =>
  (error: unknown): never => {
    throw new VendorError(`${summary}: ${messageOf(error)}`);
  };

/** The configuration of one machine. Like the official provider, it does not read the machine's configuration. */
function configurationApply(
  { retrySeconds, ...api }: TalosApi,
  awaitConfiguration: TalosOptions["awaitConfiguration"],
): ResourceModel {
  async function apply(inputs: Properties, options: RetryOptions): Promise<Properties> {
    const input = text(inputs["machineConfigurationInput"]) ?? "";
    const machineConfiguration = await patchConfiguration(
      input,
      texts(inputs["configPatches"]),
    ).catch(failed("Error applying config patches"));
    const mode = inputs["applyMode"] === "no_reboot" ? "no_reboot" : "auto";
    await retry("Error applying configuration", { ...options, retrySeconds }, () =>
      api.applyConfiguration(targetOf(inputs), machineConfiguration, mode),
    );
    return { endpoint: text(inputs["node"]) ?? "", resolvedApplyMode: mode, machineConfiguration };
  }
  return {
    isStateOnly: true,
    secretOutputs: ["machineConfigurationInput", "machineConfiguration"],
    create: async ({ inputs, ...options }) => ({
      // The official provider uses one id for all; the inventory needs different ones.
      id: `machine_configuration_apply-${text(inputs["node"]) ?? ""}`,
      outputs: await apply(inputs, options),
    }),
    update: async ({ news, ...options }) => {
      const outputs = await apply(news, options);
      await awaitConfiguration?.(options);
      return outputs;
    },
  };
}

/** The configuration that the provider generates from the machine secrets. */
async function generatedConfiguration(args: Properties): Promise<Properties> {
  const { machineSecrets, machineType, ...others } = args;
  const machineConfiguration = await generateConfiguration({
    clusterName: text(args["clusterName"]) ?? "",
    endpoint: text(args["clusterEndpoint"]) ?? "",
    secrets: secretsYaml(isProperties(machineSecrets) ? machineSecrets : {}),
    role: machineType === "controlplane" ? "controlplane" : "worker",
    talosVersion: text(args["talosVersion"]) ?? "",
    kubernetesVersion: text(args["kubernetesVersion"]) ?? "",
    patches: texts(args["configPatches"]),
    hasDocs: args["docs"] !== false,
    hasExamples: args["examples"] !== false,
  }).catch(failed("failed to generate machine configuration"));
  return {
    ...others,
    machineType: machineType ?? null,
    machineSecrets: secret(machineSecrets ?? {}),
    machineConfiguration: secret(machineConfiguration),
  };
}

/** The simulated provider plugin of Talos. Secrets, certificates and configurations are real. */
export function talos(
  store: Store,
  {
    vendors = machineVendors(store),
    awaitApi,
    awaitConfiguration,
    api = simulatedApi(new MachineApi(store, vendors)),
  }: TalosOptions = {},
): ProviderModel {
  return {
    name: "talos",
    bridge: setting<string | undefined>(store, talosBridgeSetting, undefined),
    resource: withOfficialBehavior(talosTable, {
      "talos:machine/secrets:Secrets": {
        isStateOnly: true,
        create: async ({ inputs }) => ({
          outputs: await newMachineSecrets(text(inputs["talosVersion"])),
        }),
      },
      "talos:machine/configurationApply:ConfigurationApply": configurationApply(
        api,
        awaitConfiguration,
      ),
      "talos:machine/bootstrap:Bootstrap": bootstrap(store, api, awaitApi),
      "talos:cluster/kubeconfig:Kubeconfig": kubeconfig(api),
      "talos:imageFactory/schematic:Schematic": schematic,
    }),
    functions: {
      "talos:machine/getConfiguration:getConfiguration": ({ args }) => generatedConfiguration(args),
    },
  };
}
