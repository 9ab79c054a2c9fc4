/** An OIDC client that a feature provides to a service of the core. */
export interface CoreLogin {
  readonly clientId: string;
  /** One of the feature's `sharedSecrets`, in the namespace of the service. */
  readonly secret: { readonly name: string; readonly key: string };
  readonly issuer: string;
  /** URLs of the provider, so that a client starts without it. */
  readonly authorization: string;
  readonly token: string;
  readonly jwks: string;
  readonly scopes: readonly string[];
  readonly groupsClaim: string;
  /** The groups that may log in. */
  readonly groups: readonly string[];
  readonly adminGroup: string;
  /** The roots of the provider's certificate in PEM, unless they are public. */
  readonly roots: string | undefined;
  /** The host names and IPv4 addresses that the client connects to. */
  readonly hosts: readonly string[];
  /** The same as `<host>:<port>`. Default: all ports of `hosts`. */
  readonly destinations?: readonly string[];
  /** The pods of the provider, if it runs in the cluster. */
  readonly pods?: {
    readonly namespace: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly port: number;
  };
}

export type CoreLogins = Readonly<Partial<Record<"vault" | "inference", CoreLogin>>>;

interface HasLogins {
  readonly coreLogins?: CoreLogins;
}

/** The client of a service; undefined if no enabled feature provides one. */
export const coreLoginOf = (
  { features = [] }: { readonly features?: readonly { readonly plan: HasLogins }[] | undefined },
  service: keyof CoreLogins,
): CoreLogin | undefined =>
  features.map(({ plan }) => plan.coreLogins?.[service]).find((login) => login !== undefined);
