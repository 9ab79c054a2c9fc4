import { editorSchemas } from "../../platform/stackFile/editorSchema";
import type { Features } from "../../platform/plans/feature";
import { stackSchemaOf } from "../../platform/settings/schema";
import type { JsonObject } from "../../base/json";
import { features as allFeatures } from "../../platform/features";
import { configurationReference } from "./configurationReference";
import { settingTypes } from "./settingTypes";

/** JSON schema of a stack file, for editors. */
function stackFileSchema(features: Features): JsonObject {
  const secrets = stackSchemaOf(features).secrets.map(
    ({ key, description }) =>
      [
        key,
        {
          type: "object",
          properties: { secure: { type: "string" } },
          description: `${description} Encrypted; set it with \`hybrid secret set\`.`,
        },
      ] as const,
  );
  const sections = Object.entries(editorSchemas(features));
  return {
    $schema: "https://json-schema.org/draft/2020-12/schema",
    title: "Stack file of hybrid",
    type: "object",
    properties: {
      config: {
        type: "object",
        properties: Object.fromEntries(
          [...sections, ...secrets].map(([key, schema]) => [`hybrid:${key}`, schema]),
        ),
      },
    },
  };
}

/** Texts of the generated files by path. */
export const generatedFiles = (
  features: Features = allFeatures,
): Readonly<Record<string, string>> => ({
  "docs/reference/configuration.md": configurationReference(features),
  "config/stack.schema.json": `${JSON.stringify(stackFileSchema(features), undefined, 2)}\n`,
  "config/writtenSettings.ts": settingTypes(features),
});
