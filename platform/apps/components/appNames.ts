/*
 * Names of the objects in the namespace of an application. Volumes keep their data by these names, so they
 * never change.
 */

export const pullSecret = "pull";

export const labelsOf = (name: string) => ({ "app.kubernetes.io/name": name });

/** The Service with the ports of `routes`. In the main one, port 80 is taken. */
export const routesService = (name: string): string => `${name}-routes`;
