import { z } from "zod";
import { dnsName } from "../../../config/sections/values/formats";

export const hubbleSchema = z
  .strictObject({
    hostname: dnsName
      .optional()
      .describe(
        "Host name of the web page, which only administrators of `hybrid:login` can open. Default: none; use `kubectl port-forward`.",
      ),
  })
  .describe(
    "Hubble, which shows the connections of pods and what network policies drop (docs/features/monitoring.md#hubble).",
  );

export type Hubble = z.infer<typeof hubbleSchema>;
