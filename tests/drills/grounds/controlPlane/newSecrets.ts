import { parse } from "yaml";
import { generateSecrets } from "../../../../simulation/talos/talosctl";
import type { ControlPlaneSecrets, KeyPair } from "../../../../simulation/talos/secrets";

interface TalosSecrets {
  readonly certs: Readonly<
    Record<
      "etcd" | "k8s" | "k8saggregator" | "k8sserviceaccount",
      { readonly crt: string; readonly key: string }
    >
  >;
  readonly secrets: { readonly secretboxencryptionsecret: string };
}

/** The secrets of the control plane in a file of `talosctl gen secrets`. */
export function controlPlaneSecrets(file: string): ControlPlaneSecrets {
  const { certs, secrets } = parse(file) as TalosSecrets;
  const pair = ({ crt, key }: TalosSecrets["certs"]["etcd"]): KeyPair => ({ cert: crt, key });
  return {
    etcd: pair(certs.etcd),
    k8s: pair(certs.k8s),
    k8sAggregator: pair(certs.k8saggregator),
    serviceAccountKey: certs.k8sserviceaccount.key,
    secretboxEncryptionSecret: secrets.secretboxencryptionsecret,
  };
}

export const newSecrets = async (): Promise<ControlPlaneSecrets> =>
  controlPlaneSecrets(await generateSecrets(""));
