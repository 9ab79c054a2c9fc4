import { deriveText } from "../../../base/secrets/derive";

/** Each secret of a drill's stack file, and each random password of the core. */
export const password = "drill";
export const bcryptHash = "$2a$10$abcdefghijklmnopqrstuuhotN0dRUYbHuX0nn8JfqHUUTf/JqE1e";

/** The seed of a drill's stack. */
export const drillSeed = Buffer.alloc(32, "seed").toString("base64");

/** The value of `{generate: <length>}` in the secrets of an application. */
export const generatedSecret = (app: string, variable: string, length: number): string =>
  deriveText(drillSeed, "app", `${app}/${variable}`, 1, length);
