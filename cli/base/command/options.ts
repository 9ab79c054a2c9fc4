/* Options that several commands have. */

export const stackOption = {
  value: "name",
  short: "s",
  description: "the stack; by default the selected or the only one",
} as const;

export const verboseOption = { description: "show the log of the engine" } as const;

export const jsonOption = { description: "print JSON" } as const;

export const yesOption = { short: "y", description: "do not ask" } as const;

/** `invoke` stores the root for a command with this option and `stack`, before it runs. */
export const proxmoxFingerprintOption = {
  value: "sha256",
  description: "trust the Proxmox VE with this certificate; 'pvenode cert info' prints it there",
} as const;
