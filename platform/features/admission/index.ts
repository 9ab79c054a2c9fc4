// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { gatekeeper } from "./chart";
import { planAdmission } from "./plan";
import { type Admission, admissionSchema } from "./schema";

/** The rules of the policy pack for objects that do not come from the program. */
export const admission: Feature<Admission> = {
  title: "Admission policies",
  schema: admissionSchema,
  example: "requiredLabels: [owner]\ngatekeeper: true\n",
  charts: [gatekeeper],
  role: "guard",
  changes: {
    "admission.requiredLabels": { kind: "in place", note: "Existing workloads keep running." },
    "admission.gatekeeper": {
      kind: "in place",
      note: "Without it, nothing enforces your constraints.",
    },
    "admission.reservedNamespaces": { kind: "in place", note: "Existing workloads keep running." },
  },
  plan: lazy(() => planAdmission),
};
