/** The options of `hybrid replace-node`. */
export const switches = [
  { name: "yes", flag: "--yes" },
  { name: "lost", flag: "--lost" },
  { name: "deleteData", flag: "--delete-data" },
  { name: "gpu", flag: "--gpu" },
  { name: "verbose", flag: "--verbose" },
] as const;

type Switch = (typeof switches)[number];

export type ReplaceOptions = Readonly<Record<Switch["name"], boolean>>;

/** The switches that are on. */
export const switchesOf = (options: ReplaceOptions): readonly Switch[] =>
  switches.filter(({ name }) => options[name]);
