/* What other features need to have Flux apply a repository. */

declare module "../../../config/model/plans/plan" {
  interface Requests {
    /** The name of a tenant with a repository. It only puts the feature that asks after Flux. */
    readonly gitops: string;
  }
}

/** The only ServiceAccount, in any namespace, that Flux may impersonate. The policy knows Flux by its user. */
export const tenantAccount = "flux";
