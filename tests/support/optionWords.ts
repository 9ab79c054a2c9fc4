/** The words of options: `--name=value` for each text that is not empty, and `--name` for each `true`. */
export const optionWords = (
  options: Readonly<Record<string, string | boolean | readonly string[] | undefined>>,
): readonly string[] =>
  Object.entries(options).flatMap(([name, values]) =>
    [values]
      .flat()
      .flatMap((value) => (value ? `--${name}${value === true ? "" : `=${value}`}` : [])),
  );
