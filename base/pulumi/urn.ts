/* A URN is `urn:pulumi:<stack>::<project>::<parent type>$<type>::<name>`. A name can contain colons. */

/** The types of the parents and of the resource, joined by `$`. */
export const typesOfUrn = (urn: string): string => urn.split("::")[2] ?? "";
export const typeOfUrn = (urn: string): string => typesOfUrn(urn).replace(/.*\$/, "");
export const nameOfUrn = (urn: string): string => urn.split("::").slice(3).join("::");

/** The URN in the `provider` of a resource, which is `<URN>::<id>`. */
export const urnOfProvider = (reference: string): string => reference.replace(/::[^:]*$/, "");
