import type { z } from "zod";
import type { InstalledChart } from "../../catalog";
import type { Problem } from "../problem";
import type { CoreSettings } from "../schema";
import type { ValidParts } from "../validParts";
import type { Plan } from "./plan";

/** A secret of the stack file: `hybrid:<key>`. */
export interface SecretSpec {
  readonly key: string;
  /** One sentence for the reference. */
  readonly description: string;
  /** The file that the command reads, for a secret with several lines. */
  readonly file?: string;
}

/** One optional capability. `Own` is its section of the stack file. */
export interface Feature<Own = unknown> {
  readonly title: string;
  /** Schema of `hybrid:<key>`. Without the section, the feature is off. */
  readonly schema: z.ZodType<Own>;
  /** The content of the section in YAML, for the reference, the lab and the shared test. */
  readonly example: string;
  /** Every chart that a plan can install. */
  readonly charts: readonly InstalledChart[];
  /** Features that must be on too. */
  readonly needs?: readonly Feature[];
  secrets?(own: Own): readonly SecretSpec[];
  check?(own: ValidParts<Own>, core: ValidParts<CoreSettings>): readonly Problem[];
  plan(own: Own, core: CoreSettings): Plan;
}

/** Features by the key of their section, which is also the name of their folder. */
export type Features = Readonly<Record<string, Feature>>;
