import { ensureTools } from "../../../cli/base/tools/ensureTools";
import { insideLabVariable } from "../../../config/run/simulatedRun";
import { root } from "../../../base/root";

const ofProject = `${root}/.tools/bin:${root}/node_modules/.bin`;
const PATH = `/first:${ofProject}:/last`;

afterEach(() => {
  jest.restoreAllMocks();
});

it.each([
  ["puts the project's tools first on PATH", {}, `${ofProject}:/first:/last`],
  ["keeps the lab's pulumi first on PATH", { [insideLabVariable]: "true" }, PATH],
])("a request for tools %s", async (_name, variables, expected) => {
  jest.replaceProperty(process, "env", { PATH, ...variables });
  await ensureTools([], new AbortController().signal);
  expect(process.env["PATH"]).toBe(expected);
});
