/** Reads an imported function at its call. With `// @lazyImports`, its module then loads only if the feature is on. */
export const lazy =
  <Args extends readonly unknown[], Result>(read: () => (...args: Args) => Result) =>
  (...args: Args): Result =>
    read()(...args);
