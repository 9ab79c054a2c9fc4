import { askLine } from "./askLine";

/** Asks a question. Only "yes" and "y" confirm; the end of the input does not. */
export const confirm = async (question: string, signal: AbortSignal): Promise<boolean> =>
  /^y(es)?$/i.test(await askLine(`${question} [yes/no]`, signal, "[yes/no]"));
