/** Limits of one client. */
export interface ClientLimits {
  readonly requestsPerMinute: number;
  /** Requests above the rate that are accepted at once. */
  readonly burst: number;
  /** Requests at the same time. */
  readonly concurrent: number;
}

/** Settings that nginx and Caddy share. */
export interface ProxySettings {
  /** Maximum size of a request body. Uploads of models have no limit. */
  readonly requestMiB: number;
  /** Time for a client to send the request headers. */
  readonly headerTimeoutSeconds: number;
  /** Time between two parts of a response. The model server sends nothing while it loads a model. */
  readonly silenceSeconds: number;
  /** Allowed origins for CORS. CORS is disabled without any. */
  readonly origins: readonly string[];
}

/** Addresses with ports, and the directory, that a proxy uses. */
export interface ProxyEnvironment {
  readonly listen: string;
  readonly listenMetrics: string;
  readonly modelServer: string;
  /** Writable directory for temporary files and sockets. */
  readonly stateDirectory: string;
}
