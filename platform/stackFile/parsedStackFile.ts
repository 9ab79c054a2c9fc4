import type { StackDocument } from "../../config/file/stackDocument";
import type { Features } from "../plans/feature";

/** A stack file, as it was read with a list of features. */
export interface ParsedStackFile extends StackDocument {
  /** The features whose sections and secrets the file can have. */
  readonly features?: Features | undefined;
}
