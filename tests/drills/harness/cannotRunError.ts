/** This machine lacks something that the drill needs. Such a drill is skipped, and has not passed. */
export class CannotRunError extends Error {}
