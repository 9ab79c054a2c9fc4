import type { ChildProcess } from "node:child_process";
import { stripVTControlCharacters } from "node:util";
import { shapes } from "../../../cli/deploy/interview/questions";
import type { Report } from "../../../cli/health/status/report";
import type { DrillContext } from "../harness/drill";
import { type Conversation, requireEnd, types } from "../harness/hybrid";
import { type Owner, stack } from "../harness/owner";
import { gettingStartedSteps, pageText } from "../../support/readme";

/* The steps of Getting started. The commands and answers come from the page. */

type Context = Pick<DrillContext, "check">;
type Reader = Pick<Owner, "hybrid">;
type Answers = Readonly<Record<string, string | undefined>>;

const keys = { enter: "\r", down: "\x1b[B", interrupt: "\x03" };

export const blocksOf = (language: string): readonly string[] =>
  [
    ...gettingStartedSteps().matchAll(new RegExp(`^ *\`\`\`${language}\n([^]*?)^ *\`\`\``, "gm")),
  ].map(([, text = ""]) => text);

/**
 * The keys for each question, by its start: the rows of the page's table.
 *
 * @param own the text to type, or an answer in the form of the table. A row with `undefined` is not asked
 */
function answersOf(own: Answers): Map<string, string> {
  const labels = [
    Object.values(shapes).map(([label]): string => label),
    ["Home Assistant"],
    ["No", "Yes"],
  ];
  const step = pageText("docs/start/getting-started.md#2-describe-the-cluster");
  const rows = [...step.matchAll(/^\| (.*?) +\| (.*?) +\|$/gm)]
    .slice(2)
    .map(([, question = "", answer = ""]) => [question, answer] as const);
  return new Map(
    Object.entries({ ...Object.fromEntries(rows), ...own }).flatMap(([question, answer]) => {
      if (answer === undefined) return [];
      const label = /^choose "(.*?)"/.exec(answer)?.[1];
      const place = Math.max(...labels.map((list) => list.indexOf(label ?? "")));
      return [[question, label === undefined ? answer : keys.down.repeat(place)] as const];
    }),
  );
}

/** Types each answer once, and presses Enter at every other question. One that returns was refused. */
function answering(answers: Map<string, string>): Conversation {
  let [command, printed]: [ChildProcess | undefined, string] = [undefined, ""];
  const asked: string[] = [];
  return {
    at: {},
    onStart: (child) => (command = child),
    onOutput: (text) => {
      printed += text;
      const prompts = [...stripVTControlCharacters(printed).matchAll(/◆ {2}(.+)\r?\n/g)];
      for (const [, prompt = ""] of prompts.slice(asked.length)) {
        const [question = "", typed = ""] =
          [...answers].find(([one]) => prompt.startsWith(one)) ?? [];
        answers.delete(question);
        command?.stdin?.write(asked.includes(prompt) ? keys.interrupt : typed + keys.enter);
        asked.push(prompt);
      }
    },
  };
}

/** The arguments of the page's commands `init`, `up` and `app password`. */
const commands = (): readonly (readonly string[])[] =>
  blocksOf("sh")
    .filter((text) => text.startsWith("hybrid "))
    .map((text) => text.trim().split(" ").slice(1));

/** Step 2. @returns the output */
export async function describeCluster(
  context: Context,
  owner: Reader,
  own: Answers,
): Promise<string> {
  const [init = [], , , ...others] = commands();
  context.check("further commands of the page", others, []);
  const answers = answersOf(own);
  const end = await owner.hybrid(init, {
    isTerminal: true,
    columns: 200,
    variables: { TERM: "xterm" },
    ...answering(answers),
  });
  requireEnd(context, end, 0, `The stack ${stack} is ready`);
  context.check("questions that were not asked", [...answers.keys()], []);
  return end.output;
}

/** Step 3. @returns the output, and the address in it */
export async function deploy(
  context: Context,
  owner: Reader,
  options: readonly string[] = [],
): Promise<{ readonly output: string; readonly address: string }> {
  const [, up = []] = commands();
  const end = await owner.hybrid([...up, ...options], {
    isTerminal: true,
    at: { "[yes/no]": types("yes\n"), "temporary pods and volumes? [yes/no]": types("no\n") },
  });
  requireEnd(context, end, 0, "unencrypted", "home-assistant is at http://");
  const [, address = ""] = /home-assistant is at (http:\/\/[\d.]+:8123)/.exec(end.output) ?? [];
  return { output: end.output, address };
}

/** Step 4, up to the browser. */
export async function firstLogin(
  context: Context,
  owner: Reader,
  address: string,
): Promise<Readonly<Record<"screen" | "user" | "password", string>>> {
  const [, , args = []] = commands();
  const end = await owner.hybrid(args);
  requireEnd(context, end, 0, `${address}/`);
  const [, user = "", password = ""] = /user +(\S+)\s+password +(\w{24})/.exec(end.output) ?? [];
  return { screen: `$ hybrid ${args.join(" ")}\n${end.output}`, user, password };
}

export const statusOf = async (owner: Reader): Promise<Report> =>
  JSON.parse((await owner.hybrid(["status", "--json"])).stdout) as Report;

export async function addressesIn(
  owner: Reader,
): Promise<Readonly<Record<string, readonly string[]>>> {
  const { applications } = await statusOf(owner);
  return Object.fromEntries(applications.map(({ name, urls }) => [name, urls]));
}
