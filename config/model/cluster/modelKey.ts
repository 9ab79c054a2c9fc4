/** Has the key of `{inference: client}`. The Secret of an application's own entry in Vault has no dot in its name. */
export const modelKeySecret = { name: "inference.client", key: "key" } as const;
