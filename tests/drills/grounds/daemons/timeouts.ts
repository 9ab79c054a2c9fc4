/*
 * Timeouts after which a drill gives up. They are long because a busy machine is slow.
 */

/** For a daemon or a cluster to become ready. */
export const readyTimeoutSeconds = 900;

/** For one request or statement. */
export const requestTimeoutSeconds = 120;
