/*
 * 0.4.0 deployed a higher number for the key of the repositories without a new folder. The repositories there still
 * have the key of a lower number.
 */

/** Whether a change of that number can be the way back to the key of the existing repositories. */
export const mayReturnToKey = (deployed: number, wanted: number): boolean => wanted < deployed;
