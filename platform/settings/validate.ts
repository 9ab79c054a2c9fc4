import type { Features } from "../../config/model/features/feature";
import type { Platform, Sections } from "../../config/platform";
import { stackSchemaOf } from "../../config/sections/stackSchema";
import { schemaAdvice } from "./schemaAdvice";
import { platformChecks } from "./checks";
import { appsOf, completeAppsOf } from "../../config/checks/common/appEntries";
import { podsOfApps } from "../../config/checks/applications/apps";
import { withRequestedSections } from "../../config/model/features/enabled";
import { withFeatureKeys } from "../../config/model/apps/featureKeys";
import { planning } from "../../config/model/settings";
import { withMarkedValues } from "../../config/checks/input/markedValues";
import { unlistedFeature } from "../../config/model/features/unlisted";
import type { AppReader, Check } from "../../config/checks/common/check";
import { checksWith } from "../../config/checks";
import type { Judging } from "../../config/checks/common/judgeFindings";
import { validateWith, type ValidationResult } from "../../config/validate";

const appReader: AppReader = { entries: appsOf, resolved: completeAppsOf, pods: podsOfApps };

/** What the platform adds to the settings of the core. Without a list, the sections of features are unknown keys. */
export const platformWith = (features?: Features): Platform => ({
  schemas: stackSchemaOf(features),
  advice: schemaAdvice(features),
  checks: platformChecks,
  appReader,
  withImplied: (written) => withRequestedSections(withFeatureKeys(written, features), features),
  ...planning(features),
  withCauses: (written, found) => withMarkedValues(written["apps"], found),
  isOfFeature: (key) => unlistedFeature(key) !== undefined,
});

/** All checks of a stack file. */
export const checks: readonly Check[] = checksWith({ checks: platformChecks, appReader });

/**
 * Validates the settings of a stack file against the schema and all checks.
 *
 * @param features default: the sections of features are invalid
 * @param judging default: a deployment of a new stack, with the exemptions of `input`
 */
export const validate = (
  input: Sections,
  features?: Features,
  judging?: Judging,
): ValidationResult => validateWith(platformWith(features), input, judging);
