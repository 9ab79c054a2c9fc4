import { editFix } from "../../../config/problems/fix";
import type { Problem } from "../../../config/problems/problem";

/** A client whose program admits people outside its groups. */
export interface OpenClient {
  readonly path: string;
  readonly client: string;
  readonly groups: readonly string[];
  /** A clause without a full stop. */
  readonly reason: string;
  /** An edit with which the program enforces the groups. */
  readonly edit?: string | undefined;
}

interface Provider {
  readonly restrictedClients?: readonly (string | undefined)[] | undefined;
}

/** The cluster's Authentik enforces the groups of each client. Only its owner can make another provider do so. */
export function unrestricted(
  { path, client, groups, reason, edit }: OpenClient,
  provider: Provider | undefined,
): readonly Problem[] {
  if (provider === undefined) return [];
  if (provider.restrictedClients?.includes(client)) return [];
  const atProvider = `add ${client} to hybrid:login.provider.restrictedClients after you have restricted that client at the provider (docs/features/login.md#restrict-a-client)`;
  return [
    {
      path,
      message: `does not keep out people of the provider who are not in ${groups.join(" or ")}: ${reason}`,
      finding: { name: "oidc-clients-are-restricted", subject: `client '${client}'` },
      ...editFix(edit === undefined ? atProvider : `${edit} at hybrid:${path}, or ${atProvider}`),
    },
  ];
}
