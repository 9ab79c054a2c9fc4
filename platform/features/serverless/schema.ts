import { z } from "zod";
import type { App } from "../../apps/model/app";
import { cronSchedule } from "../../../config/sections/values/formats";
import type { ValidParts } from "../../../config/sections/values/validParts";

export const serverlessSchema = z
  .strictObject({
    eventing: z
      .boolean()
      .optional()
      .describe(
        "`true` installs Knative Eventing. Default: whether an application has `subscribe` or `sendsEvents`.",
      ),
    idleSeconds: z
      .int()
      .min(10)
      .max(3_600)
      .default(60)
      .describe("Time without a request after which the last pod stops, up to 30 seconds later."),
    site: z
      .enum(["vps", "home"])
      .optional()
      .describe(
        "Where Knative runs. Default: at home if the cluster has a worker there, unless an application that uses it or a tenant runs on a VPS.",
      ),
  })
  .describe(
    "Knative: scale to zero, events, and functions of tenants (docs/features/serverless.md).",
  );

export type Serverless = z.infer<typeof serverlessSchema>;

const eventType = z
  .string()
  .max(200)
  .regex(/^[A-Za-z][\w.:/-]*$/, "a type of event such as 'shop.order.created'");

const path = z
  .string()
  .max(200)
  .regex(/^\/[\w.~/-]*$/, "a path such as '/events'")
  .optional()
  .describe(
    "Path that gets the POST requests. The application's host names do not serve it. Default: `/`, only without a host name.",
  );

const subscriptions = z.array(
  z.union(
    [
      eventType,
      z.strictObject({ type: eventType.describe("The attribute `type` of the events."), path }),
      z.strictObject({ schedule: cronSchedule.describe("Cron schedule in UTC."), path }),
    ],
    "a type of event such as 'shop.order.created', {type: <type>, path: /events} or {schedule: '0 * * * *', path: /tick}",
  ),
);

export const appKeys = {
  scaleToZero: z
    .boolean()
    .optional()
    .describe(
      "`true` stops its pods while it gets no requests, and starts one for the next request. `replicas` is then the maximum (docs/features/serverless.md). Default: false.",
    ),
  subscribe: subscriptions
    .optional()
    .describe("Types of events and schedules, for each of which it gets a CloudEvent on `port`."),
  sendsEvents: z
    .boolean()
    .optional()
    .describe("`true` lets it post CloudEvents to the URL in `K_SINK`. Default: false."),
};

export type ServerlessKeys = z.infer<z.ZodObject<typeof appKeys>>;
export type ServerlessApp = App & ServerlessKeys;

export interface Subscription {
  readonly type?: string;
  readonly schedule?: string;
  readonly path: string;
}

/** The entries of `subscribe` with their defaults. */
export const subscriptionsOf = ({ subscribe = [] }: ServerlessApp): readonly Subscription[] =>
  subscribe.map((subscription) =>
    typeof subscription === "string"
      ? { type: subscription, path: "/" }
      : { ...subscription, path: subscription.path ?? "/" },
  );

export const sendsEvents = (app: ServerlessApp): boolean => app.sendsEvents === true;

export const usesEvents = (app: ServerlessApp): boolean =>
  sendsEvents(app) || subscriptionsOf(app).length > 0;

export const hasEventing = (own: ValidParts<Serverless>, apps: readonly ServerlessApp[]): boolean =>
  own.eventing ?? apps.some(usesEvents);
