interface Exceptions {
  readonly writableRoot?: true;
  /** It keeps the default capabilities of the runtime. */
  readonly keepsCapabilities?: boolean;
  readonly capabilities?: readonly string[];
}

/** The security context of a container, by default without privileges. Digests depend on the order of its keys. */
export function containerSecurity({
  writableRoot,
  keepsCapabilities,
  capabilities: add = [],
}: Exceptions = {}) {
  const capabilities = {
    ...(!keepsCapabilities && { drop: ["ALL"] }),
    ...(add.length > 0 && { add: [...add] }),
  };
  return {
    // The API server rejects it beside this capability.
    ...(!add.includes("SYS_ADMIN") && { allowPrivilegeEscalation: false }),
    ...(!writableRoot && { readOnlyRootFilesystem: true }),
    ...(Object.keys(capabilities).length > 0 && { capabilities }),
  };
}

/** The default, with the members that it always has. */
export const strictContainer = () =>
  containerSecurity() as Required<ReturnType<typeof containerSecurity>> & {
    capabilities: { drop: string[] };
  };

interface PodGroups {
  readonly runAsGroup?: number;
  readonly fsGroup?: number;
  readonly fsGroupChangePolicy?: "OnRootMismatch";
}

/** The security context of a pod under the Pod Security Standard `restricted`. Digests depend on the order of its keys. */
export const nonRootPod = <Groups extends PodGroups = object>(
  runAsUser: number,
  groups = {} as Groups,
) => ({
  runAsNonRoot: true,
  runAsUser,
  ...groups,
  seccompProfile: { type: "RuntimeDefault" },
});
