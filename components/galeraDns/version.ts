import { isOlder } from "../../base/versions";

/** A release number with parts separated by dots, such as 5.0.7. */
export type Version = string;

/** Whether `version` is `minimum` or newer. Missing parts count as 0. */
export const isAtLeast = (version: Version, minimum: Version): boolean =>
  !isOlder(version, minimum);
