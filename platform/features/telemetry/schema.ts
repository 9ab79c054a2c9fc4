import { z } from "zod";

export const telemetrySchema = z
  .strictObject({
    // `check.ts` checks its form: a message of the schema would print a password in it.
    endpoint: z
      .string()
      .trim()
      .describe("Base URL of OTLP over HTTP, such as `https://otel.example.org:4318`."),
    authorization: z
      .boolean()
      .optional()
      .describe("Sends the secret `hybrid:telemetryAuthorization` as the header `Authorization`."),
    site: z
      .enum(["vps", "home"])
      .optional()
      .describe(
        "The site that connects to the endpoint. Default: `home` if a home node runs workloads, else `vps`.",
      ),
  })
  .describe(
    "Sends metrics, logs, events and traces to a store outside (docs/features/monitoring.md).",
  );

export type Telemetry = z.infer<typeof telemetrySchema>;

export const namespace = "telemetry";
/** Not that of `hybrid:monitoring`, which can be on too. */
export const nodePort = 9101;
export const authorizationKey = "telemetryAuthorization";
export const authorizationSecret = { name: "authorization", key: "header" } as const;
