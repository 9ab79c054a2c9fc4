/* What a feature imports to ask for a database. */

export { connectionOf } from "./databases";
export { operatorRequest } from "./schema";
export type { DatabaseRequest } from "./schema";

/** The Secret with `host`, `port`, `database`, `username`, `password` and `url`, in the namespace of a database's user. */
export const databaseSecret = "database-credentials";
