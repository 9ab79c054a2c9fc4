import { z } from "zod";

const labelKey =
  /^((?=[^/]{1,253}\/)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\/)?[A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?$/;

export const admissionSchema = z
  .strictObject({
    requiredLabels: z
      .array(z.string().trim().regex(labelKey, "the key of a label, such as 'owner'"))
      .default([])
      .describe(
        "Labels that each new pod and pod template must have. A tenant's pods get its name for a missing one.",
      ),
    gatekeeper: z
      .boolean()
      .default(false)
      .describe("Installs Gatekeeper, for your own rules in Rego."),
    reservedNamespaces: z
      .enum(["enforce", "warn"])
      .default("enforce")
      .describe("For `default`, and the other reserved namespaces that the platform does not use."),
  })
  .describe(
    "The API server applies rules of the policy pack to kubectl, Helm and Flux (docs/features/admission.md).",
  );

export type Admission = z.infer<typeof admissionSchema>;
