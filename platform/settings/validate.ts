// @lazyImports
import { checksWith } from "../../config/checks";
import type { AppReader, Check } from "../../config/checks/common/check";
import type { Platform, Sections } from "../../config/platform";
import { validateWith, type ValidationOptions, type ValidationResult } from "../../config/validate";
import { appsOf, completeAppsOf } from "../apps/checks/appEntries";
import { podsOfApps } from "../apps/checks/apps";
import { withMarkedValues } from "../apps/checks/markedValues";
import { withFeatureKeys } from "../apps/model/featureKeys";
import { withRequestedSections } from "../plans/enabled";
import type { Features } from "../plans/feature";
import { platformChecks } from "./checks";
import { withDeployedApps } from "./deployedApps";
import { planning } from "./planning";
import { stackSchemaOf } from "./schema";
import { schemaAdvice } from "./schemaAdvice";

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
  withState: (written) => withDeployedApps(written, features),
});

/** All checks of a stack file. */
export const checks: readonly Check[] = checksWith({ checks: platformChecks, appReader });

/**
 * Validates the settings of a stack file against the schema and all checks.
 *
 * @param features default: the sections of features are invalid
 * @param options default: a deployment of a new stack, with the exemptions of `input`
 */
export const validate = (
  input: Sections,
  features?: Features,
  options?: ValidationOptions,
): ValidationResult => validateWith(platformWith(features), input, options);
