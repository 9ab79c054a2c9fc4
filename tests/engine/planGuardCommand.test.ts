import { finished, root } from "../support/engine";
import { guardScript } from "../support/planGuard";

describe("the command of the plan guard", () => {
  it.each([
    { args: [], message: /missing required argument 'plan'/ },
    { args: ["a.json", "b.json"], message: /too many arguments/ },
    { args: ["--force", "a.json"], message: /unknown option '--force'/ },
    { args: ["absent.json"], message: /^absent\.json: cannot be read: ENOENT/ },
    { args: ["docs"], message: /^docs: cannot be read: EISDIR/ },
    {
      args: ["README.md"],
      message: /^README\.md: is not JSON\. Fix: pulumi preview/,
    },
    { args: ["-"], message: /^standard input: is empty/ },
  ])("rejects the arguments $args with one error", async ({ args, message }) => {
    const options = { cwd: root, env: process.env };
    const { code, stdout, stderr } = await finished(
      process.execPath,
      [...guardScript, ...args],
      options,
    );
    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
    expect(stderr).toMatch(message);
    expect(stderr).not.toMatch(/^\s+at /m);
  });
});
