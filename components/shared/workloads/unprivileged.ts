import { containerSecurity } from "../../../base/kubernetes/containerSecurity";

/** Security context of containers without privileges and with a read-only root file system. */
export const unprivileged = containerSecurity() as {
  allowPrivilegeEscalation: boolean;
  readOnlyRootFilesystem: boolean;
  capabilities: { drop: string[] };
};
