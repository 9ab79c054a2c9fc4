import { z } from "zod";
import { valueAt } from "../base/values";
import type { AppReader, Check, PartialSettings } from "./checks/common/check";
import type { Judging } from "./checks/common/judgeFindings";
import { coreSecrets, type SecretSpec } from "./names/coreSecrets";
import type { Fix } from "./problems/fix";
import type { Problem } from "./problems/problem";
import { platformSlots } from "./sections/platformSlots";
import { coreSchema, type CoreSettings, type Settings } from "./sections/settings";

/* What the platform adds to the settings of the core: applications, backups of volumes, mail, and the features. */

export type Sections = Readonly<Record<string, unknown>>;

type Path = readonly PropertyKey[];

/** What the settings can contain. */
export interface Schemas {
  /** All sections but those of the features. It has their charts, and the keys that they add to an application. */
  readonly core: typeof coreSchema;
  /** All sections. */
  readonly sections: z.ZodObject<Readonly<Record<string, z.ZodType>>>;
  /** All secrets, whether a stack needs them or not. */
  readonly secrets: readonly SecretSpec[];
  /** The keys of all sections and secrets. */
  readonly ownKeys: readonly string[];
}

/** Better messages than the schema gives. Each function returns undefined if it has none. */
export interface SchemaAdvice {
  unknownKey(path: Path, input: unknown): Problem | undefined;
  invalidValue(path: Path, input: unknown): Problem | undefined;
  fix(path: Path, input: unknown): Fix | undefined;
}

/** The result of the platform's part of a validation. */
export interface Planned<Result> {
  /** With the resolved applications, and with the plans of the features. */
  readonly settings: Result;
  /** Whether the feature `login` is on. */
  readonly hasLogin: boolean;
  /** Problems of settings that only a feature reads, such as the values of its charts. */
  readonly ofFeatureSettings: readonly Problem[];
  /** Problems of the features' own sections, and the warnings of their plans. */
  readonly ofFeatures: readonly Problem[];
  /** What extensions and plans have thrown. They may rely on the checks, which run after them. */
  readonly failures: readonly unknown[];
}

/** Sections that the state has completed, and the problems that only the state shows. */
export interface WithState {
  readonly sections: Sections;
  readonly problems: readonly Problem[];
}

/** The warnings of a validation, and the problems of the state, which has the better fix for a version. */
export const withStateProblems = (
  warnings: readonly Problem[],
  ofState: readonly Problem[],
): readonly Problem[] => [
  ...warnings.filter(
    ({ path }) => !path.endsWith(".version") || !ofState.some((problem) => problem.path === path),
  ),
  ...ofState,
];

export interface Platform {
  readonly schemas: Schemas;
  readonly advice: SchemaAdvice;
  /** Each list runs after the check of the core that is its key. */
  readonly checks: ReadonlyMap<Check, readonly Check[]>;
  /** Gives the checks of the core the applications. */
  readonly appReader: AppReader;
  /** Adds the keys and sections that others imply, such as `postgres` for an application with a database. */
  withImplied(written: Sections): Sections;
  /** For sections that match their schemas. */
  plan(core: CoreSettings, input: Sections, judging: Judging): Planned<Settings>;
  /** For the valid parts of sections that do not. No feature gets a plan. */
  checkParts(parts: PartialSettings, input: Sections, judging: Judging): Planned<PartialSettings>;
  /** Replaces the problems that have another cause, which only the written text shows. */
  withCauses(written: Sections, found: readonly Problem[]): readonly Problem[];
  /** Adds what the applications keep from the state of this run. */
  withState(written: Sections): WithState;
}

const unchanged = <Result>(settings: Result): Planned<Result> => ({
  settings,
  hasLogin: false,
  ofFeatureSettings: [],
  ofFeatures: [],
  failures: [],
});

/** For settings that have no section of the platform. */
export const noPlatform: Platform = {
  schemas: {
    core: coreSchema,
    sections: coreSchema,
    secrets: coreSecrets,
    ownKeys: [...Object.keys(coreSchema.shape), ...coreSecrets.map(({ key }) => key)],
  },
  advice: { unknownKey: () => undefined, invalidValue: () => undefined, fix: () => undefined },
  checks: new Map(),
  appReader: { entries: () => [], resolved: () => [], pods: () => [] },
  withImplied: (written) => written,
  plan: unchanged,
  checkParts: unchanged,
  withCauses: (_written, found) => found,
  withState: (sections) => ({ sections, problems: [] }),
};

function isPlatformSection(key: string, section: unknown): boolean {
  if (section === undefined) return false;
  if (key === "apps") return !Array.isArray(section) || section.length > 0;
  // `backup` fills it in every cluster.
  if (key === "appBackups") return valueAt(section, "isFilled") !== true;
  return Object.hasOwn(platformSlots, key) || !Object.hasOwn(coreSchema.shape, key);
}

/** Whether written or validated settings have a section that the core does not define. */
export const usesPlatform = (settings: object): boolean =>
  Object.entries(settings).some(([key, section]) => isPlatformSection(key, section));
