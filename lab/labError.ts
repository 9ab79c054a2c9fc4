/** A command of the lab failed; the message says how to continue. */
export class LabError extends Error {}
