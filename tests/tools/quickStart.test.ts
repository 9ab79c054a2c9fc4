import { execFileSync } from "node:child_process";
import { root } from "../../base/root";
import { dependencies } from "../../package.json";

const output = (script: string): string =>
  execFileSync(process.execPath, ["--no-warnings", "-e", script], {
    cwd: root,
    encoding: "utf8",
    stdio: "pipe",
  });

test("still reports a promise of the SDK that never settles", () => {
  const script = `
    require("./tools/loader/typescript.js");
    require("@pulumi/pulumi");
    require("@pulumi/pulumi/runtime/debuggable").debuggablePromise(new Promise(() => {}), "test");`;
  expect(() => output(script)).toThrow("PULUMI_DEBUG_PROMISE_LEAKS");
});

test("loads the Automation API on its first use", () => {
  const script = `
    require("./tools/loader/typescript.js");
    const { automation } = require("@pulumi/pulumi");
    const isLoaded = () => require.resolve("@pulumi/pulumi/automation") in require.cache;
    console.log(JSON.stringify([isLoaded(), typeof automation.LocalWorkspace, isLoaded()]));`;
  expect(JSON.parse(output(script))).toEqual([false, "function", true]);
});

test("loads the TypeScript compiler when the SDK first needs it", () => {
  const script = `
    require("./tools/loader/typescript.js");
    const { runtime } = require("@pulumi/pulumi");
    const loaded = () => Object.keys(require.cache).some((file) => file.includes("/node_modules/typescript/"));
    (async () => {
      const before = loaded();
      const { text } = await runtime.serializeFunction(() => 6 * 7);
      console.log(JSON.stringify([before, text.includes("6 * 7"), loaded()]));
    })();`;
  expect(JSON.parse(output(script))).toEqual([false, true, true]);
});

test.each([
  ["the tested SDK gets every shortcut", "", true],
  ["another SDK gets no shortcut", "-untested", false],
])("%s, and the pack gets its settings and its properties", (_, suffix, isOn) => {
  const script = `
    require("@pulumi/pulumi/package.json").version += "${suffix}";
    process.argv[1] = require.resolve("@pulumi/pulumi/cmd/run-policy-pack");
    const changesRequire = (file) => {
      const before = module.require;
      require(file);
      return module.require !== before;
    };
    const shortcuts = ["./simulation/engine/preload.js", "./tools/loader/typescript.js"].map(changesRequire);

    const { configureStack } = require("@pulumi/pulumi/proto/analyzer_grpc_pb").AnalyzerService;
    let settings;
    require("@pulumi/policy/server").serve = (...all) => (settings = all.at(-1));
    require("./policies/start.js");

    const request = new configureStack.requestType();
    request.getConfigMap().set("hybrid:vault", '{ "refresh": { "apiKeySeconds": 300 } }');
    configureStack.requestDeserialize(request.serializeBinary());
    const { apiKeySeconds } = settings["external-secrets-are-refreshed-as-agreed"];

    const sent = require("google-protobuf/google/protobuf/struct_pb").Struct.fromJavaScript({ set: 1, unset: null });
    const properties = require("@pulumi/policy/deserialize").deserializeProperties(sent, false);
    console.log(JSON.stringify([shortcuts, apiKeySeconds, properties]));`;
  expect(JSON.parse(output(script))).toEqual([[isOn, isOn], 300, { set: 1 }]);
});

test("an owner gets the tested version of @pulumi/policy, which the pack always patches", () => {
  expect(dependencies["@pulumi/policy"]).toMatch(/^[\d.]+$/);
});
