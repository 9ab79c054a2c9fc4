import { randomBytes, randomInt } from "node:crypto";
import { number } from "../inputs";
import { type ProviderModel, fromTable } from "../model";

const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
const specialCharacters = "!@#$%&*()-_=+[]{}<>:?";

/** Real random values, which the state keeps. */
export const random: ProviderModel = {
  name: "random",
  resource: fromTable({
    "random:index/randomPassword:RandomPassword": {
      isStateOnly: true,
      replaceOnChange: ["length", "special"],
      secretOutputs: ["result", "bcryptHash"],
      create: ({ inputs }) => {
        const alphabet = inputs["special"] === false ? letters : letters + specialCharacters;
        const length = number(inputs["length"]) ?? 0;
        const characters = Array.from({ length }, () =>
          alphabet.charAt(randomInt(alphabet.length)),
        );
        // Only the format of a hash: no simulated pod checks a password.
        const bcryptHash = `$2a$10$${randomBytes(27).toString("hex").slice(1)}`;
        return { outputs: { result: characters.join(""), bcryptHash } };
      },
    },
    "random:index/randomId:RandomId": {
      isStateOnly: true,
      replaceOnChange: ["byteLength", "keepers"],
      create: ({ inputs }) => {
        const bytes = randomBytes(number(inputs["byteLength"]) ?? 0);
        const [hex, b64Url] = [bytes.toString("hex"), bytes.toString("base64url")];
        const dec = BigInt(`0x${hex}`).toString();
        return { id: b64Url, outputs: { hex, dec, b64Url, b64Std: bytes.toString("base64") } };
      },
    },
    "random:index/randomBytes:RandomBytes": {
      isStateOnly: true,
      replaceOnChange: ["length"],
      secretOutputs: ["base64", "hex"],
      create: ({ inputs }) => {
        const bytes = randomBytes(number(inputs["length"]) ?? 0);
        return { outputs: { base64: bytes.toString("base64"), hex: bytes.toString("hex") } };
      },
    },
  }),
  functions: {},
};
