/** Marks a command that the lab has started. It runs in the working directory, with the lab's tools and passphrase. */
export const insideLabVariable = "HYBRID_INSIDE_LAB";

export const isInsideLab = (): boolean => process.env[insideLabVariable] !== undefined;
