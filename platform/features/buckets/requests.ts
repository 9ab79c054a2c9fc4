/* What a feature imports to ask for buckets. */

declare module "../../../config/model/plans/plan" {
  interface Requests {
    readonly buckets: BucketRequest;
  }
}

export const namespace = "seaweedfs";
export const serverName = "seaweedfs";

/** The pods of the S3 API. */
export const serverPods = {
  namespace,
  labels: { "app.kubernetes.io/name": serverName },
  port: 8333,
} as const;

export const serverAddress = `${serverName}.${namespace}.svc:${serverPods.port}`;

/** The variables of the AWS SDKs. SeaweedFS accepts every region. */
export const endpointVariables = {
  AWS_ENDPOINT_URL_S3: `http://${serverAddress}`,
  AWS_REGION: "us-east-1",
} as const;

/** The keys of a Secret with an access key. */
export const keyVariables = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"] as const;

/**
 * An entry of `asks.buckets`: a user who creates buckets with the S3 API. Its key is in a Secret in
 * `namespace` of this file, and is named like the user's own namespace.
 */
export interface BucketRequest {
  /** Its pods may connect. It also names the access key and the role. */
  readonly namespace: string;
  /** The names of its buckets begin with this and a dot. It has no dot itself. */
  readonly prefix: string;
  /** Of all its buckets. Above it, they are read-only. */
  readonly sizeGiB: number;
  /** Jobs of the projects below this GitLab group can take its role. */
  readonly gitlab?: { readonly origin: string; readonly path: string } | undefined;
}

/** The most buckets with data that one user can have. Each takes open files of the server. */
export const mostBuckets = 10;
