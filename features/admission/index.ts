import type { Feature } from "../../config/features/feature";
import { planAdmission } from "./plan";
import { type Admission, admissionSchema } from "./schema";

/** The rules of the policy pack for objects that do not come from the program. */
export const admission: Feature<Admission> = {
  title: "Admission policies",
  schema: admissionSchema,
  example: "requiredLabels: [owner]\n",
  charts: [],
  isImplied: true,
  readsPlans: true,
  changes: { "admission.requiredLabels": { kind: "in place" } },
  plan: planAdmission,
};
