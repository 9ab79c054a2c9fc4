// @lazyImports
import { cleanForm } from "../../../config/sections/values/cleanForm";
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { valueAt } from "../../../base/values";
import { buckets } from "../buckets";
import { postgres } from "../postgres";
import { tenants } from "../tenants";
import { crossplane } from "./chart";
import { checkSelfService, sharedGroups } from "./check";
import { planSelfService } from "./plan";
import { keycloakSecretKey, type SelfService, selfServiceSchema } from "./schema";

const inPlace = { kind: "in place" } as const;
const keepsData = {
  ...inPlace,
  note: "`false` deletes the objects and their Secrets. The data stays.",
};

const offers = (kind: keyof SelfService) => (written: unknown) =>
  valueAt(cleanForm(selfServiceSchema, written), kind) !== false;

/** Crossplane, with the kinds that tenants write. */
export const selfService: Feature<SelfService> = {
  title: "Self-service",
  schema: selfServiceSchema,
  example: "bucketGiB: 2\n",
  charts: [crossplane],
  needs: [
    tenants,
    { feature: postgres, when: offers("database") },
    { feature: buckets, when: offers("bucket") },
  ],
  secrets: [
    {
      key: keycloakSecretKey,
      description:
        "Required with `selfService.loginClient`. Secret of the client `hybrid-self-service` in Keycloak.",
      switchedOnBy: "selfService.loginClient",
      isNeeded: ({ loginClient }) => loginClient === true,
    },
  ],
  changes: {
    "selfService.database": keepsData,
    "selfService.bucket": keepsData,
    "selfService.bucketGiB": { ...inPlace, note: "SeaweedFS restarts." },
    "selfService.loginClient": { ...inPlace, note: "`false` deletes the clients in Keycloak." },
    [keycloakSecretKey]: inPlace,
  },
  check: (own, _core, _keys, written) => [
    ...checkSelfService(own, written?.["login"]),
    ...(own.bucket === false ? [] : sharedGroups(written?.["tenants"])),
  ],
  plan: lazy(() => planSelfService),
};
