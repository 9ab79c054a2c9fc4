interface Exceptions {
  readonly writableRoot?: true;
  readonly capabilities?: readonly string[];
}

/** The security context of a container without privileges. Digests depend on the order of its keys. */
export const containerSecurity = ({ writableRoot, capabilities }: Exceptions = {}) => ({
  allowPrivilegeEscalation: false,
  ...(!writableRoot && { readOnlyRootFilesystem: true }),
  capabilities: { drop: ["ALL"], ...(capabilities && { add: [...capabilities] }) },
});
