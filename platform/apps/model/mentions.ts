import { containersOf } from "./containers";
import type { App } from "./app";

/** Whether the variables, commands, scripts or files of an application name a variable. @param name a pattern */
export function mentions(app: App, name: string): boolean {
  const texts = [
    ...containersOf(app).flatMap(({ env = {}, command = [], args = [], script }) => [
      ...Object.values(env),
      ...command,
      ...args,
      script,
    ]),
    ...Object.values({ ...app.files, ...app.templates }),
  ];
  return new RegExp(String.raw`\b(${name})\b`).test(texts.join("\n"));
}
