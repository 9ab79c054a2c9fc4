import { execFileSync } from "node:child_process";
import { root } from "../../config/root";

const output = (script: string): string =>
  execFileSync(process.execPath, ["--no-warnings", "-e", script], {
    cwd: root,
    encoding: "utf8",
    stdio: "pipe",
  });

test("still reports a promise of the SDK that never settles", () => {
  const script = `
    require("./tools/typescript.js");
    require("@pulumi/pulumi");
    require("@pulumi/pulumi/runtime/debuggable").debuggablePromise(new Promise(() => {}), "test");`;
  expect(() => output(script)).toThrow("PULUMI_DEBUG_PROMISE_LEAKS");
});

test("loads the Automation API on its first use", () => {
  const script = `
    require("./tools/typescript.js");
    const { automation } = require("@pulumi/pulumi");
    const isLoaded = () => require.resolve("@pulumi/pulumi/automation") in require.cache;
    console.log(JSON.stringify([isLoaded(), typeof automation.LocalWorkspace, isLoaded()]));`;
  expect(JSON.parse(output(script))).toEqual([false, "function", true]);
});

test("loads the TypeScript compiler and npm when the SDK first needs them", () => {
  const script = `
    require("./tools/typescript.js");
    const { runtime } = require("@pulumi/pulumi");
    const loaded = () => ["typescript", "@npmcli/arborist"].filter((name) =>
      Object.keys(require.cache).some((file) => file.includes("/node_modules/" + name + "/")));
    (async () => {
      const before = loaded();
      const { text } = await runtime.serializeFunction(() => 6 * 7);
      process.chdir("sdks/talos");
      await runtime.computeCodePaths();
      console.log(JSON.stringify([before, text.includes("6 * 7"), loaded()]));
    })();`;
  expect(JSON.parse(output(script))).toEqual([[], true, ["typescript", "@npmcli/arborist"]]);
});
