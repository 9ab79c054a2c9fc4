/** Twelve hours from now, so that no backup and no maintenance starts by itself during a drill. */
export const idleCron = `0 ${(new Date().getUTCHours() + 12) % 24} * * *`;
