import { type DatabaseRequest, operatorRequest } from "./schema";

/* What a feature imports to ask for a database. */

declare module "../../../config/model/plans/plan" {
  interface Requests {
    readonly postgres: DatabaseRequest | typeof operatorRequest;
  }
}

export { connectionOf } from "./databases";
export { type DatabaseRequest, operatorRequest };

/** The Secret with `host`, `port`, `database`, `username`, `password` and `url`, in the namespace of a database's user. */
export const databaseSecret = "database-credentials";
