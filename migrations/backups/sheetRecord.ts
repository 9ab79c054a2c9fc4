/*
 * The record of the last sheet, `keys/<stack>.sheet-digest`, as 0.4.0 wrote it: only the digest. That release has renewed
 * the record without the sheet in `keys/`. Its sheet itself has today's format.
 */

export interface SheetRecord {
  /** Of the keys on the sheet that was last given out. */
  readonly digest: string;
  /** The release that this sheet installs. */
  readonly version: string;
  /** Of the keys on the sheet in `keys/`. Empty if it is unknown. */
  readonly storedDigest: string;
}

export const recordWithoutVersion = (digest: string): SheetRecord => ({
  digest,
  version: "0.4.0",
  storedDigest: "",
});
