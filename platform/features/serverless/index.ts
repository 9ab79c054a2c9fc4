// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { knativeOperator } from "./chart";
import { checkServerless } from "./check";
import { extendApp } from "./eventing";
import { planServerless } from "./plan";
import { appKeys, type Serverless, type ServerlessKeys, serverlessSchema } from "./schema";

const inPlace = { kind: "in place" } as const;
const losesEvents = { ...inPlace, note: "Events that are not delivered yet can be lost." };

/** Knative Serving with Kourier behind the Gateway, and Knative Eventing. */
export const serverless: Feature<Serverless, ServerlessKeys> = {
  title: "Serverless",
  schema: serverlessSchema,
  example: "eventing: true\n",
  charts: [knativeOperator],
  appKeys,
  changes: {
    "serverless.eventing": losesEvents,
    "serverless.idleSeconds": inPlace,
    "serverless.site": losesEvents,
    "apps[].scaleToZero": {
      ...inPlace,
      note: "Replaces the pods, and keeps the addresses. After `false`, it answers when its new pod is ready.",
    },
    "apps[].subscribe": inPlace,
    "apps[].subscribe[].type": inPlace,
    "apps[].subscribe[].schedule": inPlace,
    "apps[].subscribe[].path": inPlace,
    "apps[].sendsEvents": inPlace,
  },
  check: lazy(() => checkServerless),
  plan: lazy(() => planServerless),
  extendApp: lazy(() => extendApp),
};
