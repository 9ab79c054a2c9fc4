/** A variable of a container with the value of one key of a Secret. */
export const secretVariable = (
  name: string,
  secretKeyRef: { readonly name: string; readonly key: string },
) => ({ name, valueFrom: { secretKeyRef } });
