import { Readable } from "node:stream";
import { confirm } from "../../../cli/base/terminal/confirm";

afterEach(() => {
  jest.restoreAllMocks();
});

it.each([
  ["\n\nyes\n", true, true],
  ["\nno\nyes\n", true, false],
  ["\n", true, false],
  ["\nyes\n", false, false],
])("the input %j, on a terminal: %s, confirms: %s", async (input, isTTY, confirms) => {
  const stdin = Object.assign(Readable.from([input]), { isTTY });
  const host: { readonly stdin: Readable } = process;
  jest.spyOn(host, "stdin", "get").mockReturnValue(stdin);
  jest.spyOn(process.stdout, "write").mockReturnValue(true);
  expect(await confirm("Deploy?", new AbortController().signal)).toBe(confirms);
});
