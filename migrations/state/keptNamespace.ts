/**
 * Up to 0.8.0, the run that removed an application could declare its namespace once more under this name, to give it
 * `retainOnDelete`. The next deployment drops that entry from the state, and deletes nothing.
 */
export const isKeptNamespace = (urn: string): boolean =>
  urn.includes("::kubernetes:core/v1:Namespace::") && urn.endsWith("-kept-namespace");
