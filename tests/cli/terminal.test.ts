import { fakeContext, fakeMachine } from "../support/runHybrid";

it.each([
  ["\n\nyes\n", true, true],
  ["\nno\nyes\n", true, false],
  ["\n", true, false],
  ["\nyes\n", false, false],
])("the input %j, on a terminal: %s, confirms: %s", async (input, isTerminal, confirms) => {
  const { terminal } = fakeContext({}, fakeMachine({ input, isTerminal }));
  expect(await terminal.confirm("Deploy?")).toBe(confirms);
});
