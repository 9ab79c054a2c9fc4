import type { Features } from "../plans/feature";
import { admission } from "./admission";
import { buckets } from "./buckets";
import { devices } from "./devices";
import { gitlabCi } from "./gitlabCi";
import { gitops } from "./gitops";
import { harbor } from "./harbor";
import { hubble } from "./hubble";
import { login } from "./login";
import { monitoring } from "./monitoring";
import { postgres } from "./postgres";
import { remoteAccess } from "./remoteAccess";
import { scan } from "./scan";
import { selfService } from "./selfService";
import { serverless } from "./serverless";
import { telemetry } from "./telemetry";
import { tenants } from "./tenants";

/** Every optional feature, by the name of its folder and of its section in the stack file. */
export const features: Features = {
  admission,
  gitops,
  hubble,
  postgres,
  login,
  monitoring,
  telemetry,
  harbor,
  scan,
  tenants,
  serverless,
  buckets,
  selfService,
  remoteAccess,
  gitlabCi,
  devices,
};
