import type { Settings } from "../../sections/settings";

/* A program can leave out a component whose settings have defaults. Nothing may then count on that component. */

/** True for a stack file, whose program creates all that its settings describe. */
export const hasComponent = (
  { components }: Pick<Settings, "components">,
  name: "Vault" | "EtcdSnapshots" | "Platform",
): boolean => components?.includes(name) ?? true;

/** The settings of a program, without the buckets of the components that it does not create. */
export function withComponents(validated: Settings, components: readonly string[]): Settings {
  const settings = { ...validated, components };
  const { vault, cluster } = settings;
  return {
    ...settings,
    ...(!hasComponent(settings, "Vault") && { vault: { ...vault, snapshots: undefined } }),
    ...(!hasComponent(settings, "EtcdSnapshots") && {
      cluster: { ...cluster, etcd: { ...cluster.etcd, snapshots: undefined } },
    }),
    ...(!hasComponent(settings, "Platform") && { appBackups: undefined }),
  };
}
