import { z } from "zod";
import { dnsLabel } from "../../../config/sections/values/formats";

const methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];
const anyCase = (word: string): string =>
  word.replaceAll(/[A-Z]/g, (letter) => `[${letter}${letter.toLowerCase()}]`);
const segment = String.raw`(\*|[\w~:@-][\w.~:@-]*|\.[\w~-][\w.~-]*)`;

const request = z
  .string()
  .max(200)
  .regex(
    new RegExp(`^ *((${methods.map(anyCase).join("|")}) +)?(/|(/${segment})+/?) *$`),
    "a path with an optional method, such as 'GET /v1/*' or '/healthz'; '*' is a whole segment",
  );

/** An entry of `calls`. */
export const callSchema = z.union(
  [
    dnsLabel,
    z.strictObject({
      name: dnsLabel.describe("The application that it calls."),
      paths: z
        .array(request)
        .min(1)
        .describe(
          "The HTTP requests that it may send, such as `GET /v1/*`; without a method, all methods. `*` is one segment, and at the end all paths below. Other requests get 403, and other ports are closed.",
        ),
    }),
  ],
  "the name of an application, or {name: api, paths: ['GET /v1/*']}",
);

export type Call = z.infer<typeof callSchema>;

export const calledNames = (calls: readonly Call[] = []): string[] =>
  calls.map((call) => (typeof call === "string" ? call : call.name));

/** The requests that `calls` allows to an application. Undefined if it does not limit them. */
export function allowedRequests(
  calls: readonly Call[],
  name: string,
): readonly string[] | undefined {
  const paths = calls.flatMap((call) =>
    typeof call !== "string" && call.name === name ? call.paths : [],
  );
  return paths.length > 0 ? paths : undefined;
}

/** A request as a rule of Cilium, whose expression must match the whole path with its query. */
export function httpRule(text: string): { readonly method?: string; readonly path: string } {
  const [path = "", method] = text.trim().split(/ +/).toReversed();
  const [start, rest] = path.endsWith("/*") ? [path.slice(0, -1), ".*"] : [path, "([?].*)?"];
  return {
    ...(method !== undefined && { method: method.toUpperCase() }),
    path: start.replaceAll(".", "[.]").replaceAll("*", "[^/?]+") + rest,
  };
}
