import { execWithInput } from "../../cli/stack/cluster/execWithInput";
import { run } from "../../base/processes";

const input = "SELECT 'é \\n %s $HOME';\n\n";

/** @param lengths the characters that arrive in each attempt; all in the later ones */
async function exec(script: string, ...lengths: readonly number[]) {
  let attempts = 0;
  const kubectl = ([, , program = "", ...args]: readonly string[]) =>
    run(program, args, { input: input.slice(0, lengths[attempts++]) });
  const result = await execWithInput({ kubectl }, ["exec", "--", "sh", "-c", script], { input });
  return { ...result, attempts };
}

describe("a command in a pod", () => {
  it("gets its whole input after the runtime has lost all or a part of it", async () => {
    expect(await exec("cat", 0, -1)).toMatchObject({ code: 0, stdout: input, attempts: 3 });
  });

  it("does not start if its input never arrives", async () => {
    expect(await exec("echo started", 0, 0, 0, 0, 0)).toMatchObject({
      code: 1,
      stdout: "",
      stderr: "the pod has not received its whole input\n",
    });
  });

  it("is not repeated after its own failure", async () => {
    expect(await exec("exit 3")).toMatchObject({ code: 3, attempts: 1 });
  });
});
