/** Ends the name of the resource that holds the namespace of a removed application for one run. */
export const keptNamespaceSuffix = "-kept-namespace";

export const isKeptNamespace = (urn: string): boolean =>
  urn.includes("::kubernetes:core/v1:Namespace::") && urn.endsWith(keptNamespaceSuffix);
