/** The options of `hybrid replace-node`, each with the variable of its alias. */
export const switches = [
  { name: "yes", flag: "--yes", variable: "YES" },
  { name: "lost", flag: "--lost", variable: "LOST" },
  { name: "deleteData", flag: "--delete-data", variable: "DELETE_DATA" },
  { name: "gpu", flag: "--gpu", variable: "GPU" },
  { name: "verbose", flag: "--verbose", variable: "VERBOSE" },
] as const;

type Switch = (typeof switches)[number];

export type ReplaceOptions = Readonly<Record<Switch["name"], boolean>>;

/** The switches that are on. */
export const switchesOf = (options: ReplaceOptions): readonly Switch[] =>
  switches.filter(({ name }) => options[name]);
