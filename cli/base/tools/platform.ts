/** A system and a processor, as Node.js names them. */
export type Platform = Pick<NodeJS.Process, "platform" | "arch">;

/** A machine as Go names it. Most releases use these names. */
export interface GoTarget {
  readonly os: string;
  readonly arch: string;
}

export const goTargetOf = ({ platform, arch }: Platform): GoTarget => ({
  os: platform,
  arch: arch === "x64" ? "amd64" : arch,
});

/** Whether the makers of all tools publish a release for this machine. */
export const hasReleases = ({ platform, arch }: Platform): boolean =>
  ["linux", "darwin"].includes(platform) && ["x64", "arm64"].includes(arch);
