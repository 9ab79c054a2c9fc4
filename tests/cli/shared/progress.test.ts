import { Progress, type ProgressOptions } from "../../../cli/base/terminal/progress";

const erase = "\r\x1b[K";

/** What a phase of 61 seconds prints, which reports a status, a line and a log. */
async function printedBy(isTTY: boolean, options: ProgressOptions = {}): Promise<string> {
  let printed = "";
  const screen = { isTTY, columns: 50, write: (text: string) => (printed += text) };
  const progress = new Progress({ screen, env: {}, ...options });
  await progress.phase("deploying", async () => {
    progress.status("waiting for\n\x1b[31mDeployment with-a-name-that-is-longer-than-the-screen");
    progress.say("a notice");
    progress.log("the log\n");
    await jest.advanceTimersByTimeAsync(61_000);
  });
  expect(jest.getTimerCount()).toBe(0);
  return printed;
}

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

it("draws one line on a terminal, which never wraps and is erased at the end", async () => {
  const frames = (await printedBy(true, { env: { NO_COLOR: "1" } })).split(erase);
  expect(frames.filter((frame) => frame.includes("\n"))).toEqual(["a notice\n"]);
  expect(frames.slice(-2)).toEqual([
    expect.stringMatching(/^. deploying: waiting for Deployment with-… 60 s$/),
    "",
  ]);
  expect(frames.filter((frame) => frame.length > 47 || frame.includes("\x1b"))).toEqual([]);
});

it("uses colors unless NO_COLOR has a value", async () => {
  expect(await printedBy(true, { env: { NO_COLOR: "" } })).toContain("\x1b[36m");
});

it.each([
  ["without a terminal", false, {}],
  ["on a dumb terminal", true, { TERM: "dumb" }],
])("prints a line for each phase and each minute %s", async (_, isTTY, env) => {
  expect((await printedBy(isTTY, { env })).split("\n")).toEqual([
    "deploying …",
    "a notice",
    "deploying: waiting for Deployment with-a-name-that-is-longer-than-the-screen (60 s) …",
    "",
  ]);
});

it("prints the log and no status line with --verbose", async () => {
  expect(await printedBy(true, { isVerbose: true })).toBe("deploying …\na notice\nthe log\n");
});

it("erases the status line if the phase fails", async () => {
  const written: string[] = [];
  const progress = new Progress({
    screen: { isTTY: true, write: (text) => written.push(text) },
    env: {},
  });
  await expect(progress.phase("deploying", () => Promise.reject(new Error("no")))).rejects.toThrow(
    "no",
  );
  expect([written.at(-1), jest.getTimerCount()]).toEqual([erase, 0]);
});
