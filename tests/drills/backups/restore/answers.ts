import type { ChildProcess } from "node:child_process";
import type { Conversation } from "../../harness/hybrid";

const prompt = "[yes/no]";

/** An owner at a terminal, who answers yes to the questions that match, and no to all others. */
export function answering(...agreed: readonly RegExp[]): Conversation {
  let [command, unanswered]: [ChildProcess | undefined, string] = [undefined, ""];
  return {
    isTerminal: true,
    at: {},
    onStart: (started) => (command = started),
    onOutput: (text) => {
      unanswered += text;
      const end = unanswered.indexOf(prompt);
      if (end === -1) return;
      const question = unanswered.slice(unanswered.lastIndexOf("\n", end) + 1, end);
      unanswered = unanswered.slice(end + prompt.length);
      command?.stdin?.write(agreed.some((pattern) => pattern.test(question)) ? "yes\n" : "no\n");
    },
  };
}

export const lastQuestion = /(Restore|restore of) the stack main\?/;
