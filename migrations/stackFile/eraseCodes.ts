/**
 * The further values of `erase` that a stack file can have for a disk. Earlier releases wrote the code of the layout
 * also for a USB disk, whose code now ends with a reboot. That is no consent for a locked disk.
 */
export const formerEraseCodes = (layoutCode: string, isLocked: boolean): readonly string[] =>
  isLocked ? [] : [layoutCode];
