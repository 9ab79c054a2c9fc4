/*
 * Names, labels and ports that several inference components share. Never change them: objects with these
 * names hold data, and network policies select pods by these labels.
 */

export const inferenceNamespace = "inference";
/** Name of the Deployment, the Service and the HTTPRoute. */
export const inferenceName = "inference";
export const inferenceLabels = { "app.kubernetes.io/name": inferenceName } as const;

/** Secrets, and Vault entries of the same names, with one API key for each client name. */
export const keySecrets = { client: "inference-clients", admin: "inference-admins" } as const;
/** Client name of the API key that is generated in a new Vault entry. */
export const defaultKeyNames = { client: "default", admin: "operator" } as const;

/** Secret, and Vault entry of the same name, with the OIDC credentials of oauth2-proxy. */
export const oauth2Secret = "inference-oauth2";

export const proxyPort = 8080;
export const metricsPort = 9113;
/** Port of oauth2-proxy, only inside the pod. */
export const oauth2Port = 4180;
/** Port of the model server, only inside the pod. */
export const modelServerPort = 11434;

/** PersistentVolumeClaim with the models. */
export const modelsClaim = "inference-models";
/** ConfigMap with the configuration of the proxy. */
export const proxyConfigMap = "inference-proxy";

/** The model of a download Job. */
export const modelAnnotation = "hybrid.cluster/model";
/** Ollama ignores the case of a name, and omits its own registry. */
export const listedName = (model: string): string =>
  model.toLowerCase().replace(/^(registry\.ollama\.ai\/)?(library\/)?/, "");
/** The model server writes the file `gpu` there, and the proxy serves it on the metrics port. */
export const reportMount = { name: "report", mountPath: "/run/inference-report" } as const;
