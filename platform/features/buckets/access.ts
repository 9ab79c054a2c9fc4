import { appsIn } from "../../apps/model/resolved";
import { contentsOf, type Received, receivedBy } from "../../plans/requests";
import type { CoreSettings, Settings } from "../../../config/sections/settings";
import type { BucketRequest } from "./requests";
import type { BucketKey } from "./schema";

/* Who can use which buckets, in the formats of SeaweedFS. */

/** An application, or a user that a feature asks for. */
export interface User extends Pick<BucketRequest, "namespace" | "gitlab"> {
  /** A name, or a pattern with a final `*`. */
  readonly buckets: string;
}

/** It has no dot, so no prefix of a request matches it. */
export const bucketOf = (app: string): string => `app-${app}`;

export const appUsers = (core: Pick<CoreSettings, "apps">): readonly User[] =>
  appsIn<BucketKey>(core)
    .filter(({ bucket }) => bucket === true)
    .map(({ name }) => ({ namespace: name, buckets: bucketOf(name) }));

export const usersOf = (
  core: Pick<CoreSettings, "apps">,
  requests: Received<"buckets">,
): readonly User[] => [
  ...appUsers(core),
  ...contentsOf(requests).map((content) => ({ ...content, buckets: `${content.prefix}.*` })),
];

/** The users of a stack in which the feature is on. */
export const usersIn = (settings: Settings): readonly User[] =>
  usersOf(settings, receivedBy("buckets", settings));

export const roleArnOf = (namespace: string): string => `arn:aws:iam::role/${namespace}`;

const allowing = (statement: object) => ({
  Version: "2012-10-17",
  Statement: [{ Effect: "Allow", ...statement }],
});

const policyOf = ({ namespace, buckets }: User) => ({
  name: namespace,
  document: allowing({
    Action: ["s3:*"],
    Resource: [`arn:aws:s3:::${buckets}`, `arn:aws:s3:::${buckets}/*`],
  }),
});

/** The identity and the access key of the container `keeper`. No namespace has a dot. */
export const keeperName = "seaweedfs.keeper";

const keeperPolicy = {
  name: keeperName,
  document: allowing({
    Action: ["s3:GetBucketPolicy", "s3:DeleteBucketPolicy"],
    Resource: ["arn:aws:s3:::*.*"],
  }),
};

function roleOf({ namespace, gitlab }: User, audience: string): readonly object[] {
  if (gitlab === undefined) return [];
  const trustPolicy = allowing({
    Principal: { Federated: gitlab.origin },
    Action: ["sts:AssumeRoleWithWebIdentity"],
    Condition: {
      StringEquals: {
        "oidc:iss": gitlab.origin,
        "oidc:aud": audience,
        "oidc:ref_protected": "true",
      },
      StringLike: { "oidc:sub": `project_path:${gitlab.path}/*` },
    },
  });
  const roleArn = roleArnOf(namespace);
  return [{ roleName: namespace, roleArn, attachedPolicies: [namespace], trustPolicy }];
}

/**
 * The file of `-s3.iam.config`.
 *
 * @param url of the S3 API, which is the audience of ID tokens. Without it, there is no role.
 */
export function iamConfig(users: readonly User[], url: string | undefined): object {
  const issuers = new Set(users.flatMap(({ gitlab }) => gitlab?.origin ?? []));
  return {
    sts: { issuer: "seaweedfs", tokenDuration: "1h", maxSessionLength: "12h" },
    policy: { defaultEffect: "Deny" },
    policies: [...users.map(policyOf), keeperPolicy],
    ...(url !== undefined && {
      providers: [...issuers].map((issuer) => ({
        name: issuer,
        type: "oidc",
        config: { issuer, clientId: url, jwksUri: `${issuer}/oauth/discovery/keys` },
      })),
      roles: users.flatMap((user) => roleOf(user, url)),
    }),
  };
}

/** An entry of `identities` in the file of `-s3.config`. */
export const identityOf = (name: string, accessKey: string, secretKey: string): object => ({
  name,
  account: { id: name },
  credentials: [{ accessKey, secretKey }],
  policyNames: [name],
});
