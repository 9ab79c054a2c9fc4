/** The derived key from which the credentials of all repositories follow. */
export const repositoryKey = ["backup", "repositories"] as const;
