import type { z } from "zod";
import type { ClusterSettings } from "../../config/writtenSettings";
import type { AppInput } from "../../platform/apps/section";
import type * as admission from "../../platform/features/admission/schema";
import type * as buckets from "../../platform/features/buckets/schema";
import type * as devices from "../../platform/features/devices/schema";
import type * as gitlabCi from "../../platform/features/gitlabCi/schema";
import type * as gitops from "../../platform/features/gitops/schema";
import type * as harbor from "../../platform/features/harbor/schema";
import type * as hubble from "../../platform/features/hubble/schema";
import type * as login from "../../platform/features/login/schema";
import type * as monitoring from "../../platform/features/monitoring/schema";
import type * as postgres from "../../platform/features/postgres/schema";
import type * as remoteAccess from "../../platform/features/remoteAccess/schema";
import type * as scan from "../../platform/features/scan/schema";
import type * as selfService from "../../platform/features/selfService/schema";
import type * as serverless from "../../platform/features/serverless/schema";
import type * as telemetry from "../../platform/features/telemetry/schema";
import type * as tenants from "../../platform/features/tenants/schema";
import type { settingsSchema } from "../../platform/settings/schema";

/* The compiler checks this file: the generated ClusterSettings accepts exactly what the input types of the schemas accept. */

/** The list of features hides the types of their schemas, so a new feature needs its line here. */
interface FeatureSchemas {
  admission: typeof admission.admissionSchema;
  buckets: typeof buckets.bucketsSchema;
  devices: typeof devices.devicesSchema;
  gitlabCi: typeof gitlabCi.gitlabCiSchema;
  gitops: typeof gitops.gitopsSchema;
  harbor: typeof harbor.harborSchema;
  hubble: typeof hubble.hubbleSchema;
  login: typeof login.loginSchema;
  monitoring: typeof monitoring.monitoringSchema;
  postgres: typeof postgres.postgresSchema;
  remoteAccess: typeof remoteAccess.remoteAccessSchema;
  scan: typeof scan.scanSchema;
  selfService: typeof selfService.selfServiceSchema;
  serverless: typeof serverless.serverlessSchema;
  telemetry: typeof telemetry.telemetrySchema;
  tenants: typeof tenants.tenantsSchema;
}

type AppKeySchemas = typeof devices.appKeys &
  typeof gitlabCi.appKeys &
  typeof serverless.appKeys & {
    bucket: typeof buckets.appBucketSchema;
    database: typeof postgres.databaseSchema;
    login: typeof login.appLoginSchema;
  };

type OptionalInputs<Schemas> = { [Key in keyof Schemas]?: z.input<Schemas[Key]> | undefined };

type SchemaInput = Omit<z.input<typeof settingsSchema>, "apps" | "policy"> &
  OptionalInputs<FeatureSchemas> & {
    apps?: (AppInput & OptionalInputs<AppKeySchemas>)[] | undefined;
  };

/** Assignment ignores an optional key that only one side has. So each key is required here, and notes whether it was. */
type Exact<Value> = Value extends readonly (infer Entry)[]
  ? readonly Exact<Entry>[]
  : Value extends object
    ? {
        readonly [Key in keyof Value]-?: {
          readonly value: Exact<Value[Key]>;
          readonly isRequired: Pick<Value, Key> extends Required<Pick<Value, Key>> ? true : false;
        };
      }
    : Value;

export const acceptsEachInput = (input: Exact<SchemaInput>): Exact<ClusterSettings> => input;
export const acceptsNothingElse = (written: Exact<ClusterSettings>): Exact<SchemaInput> => written;
