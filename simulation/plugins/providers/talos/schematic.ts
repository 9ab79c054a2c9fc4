import { createHash } from "node:crypto";
import { text } from "../../inputs";
import type { ResourceModel } from "../../model";

export const schematic: ResourceModel = {
  isStateOnly: true,
  // The Image Factory computes the same id.
  create: ({ inputs }) => ({
    id: createHash("sha256")
      .update(text(inputs["schematic"]) ?? "")
      .digest("hex"),
  }),
};
