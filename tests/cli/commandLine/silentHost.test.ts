import { spawnSync } from "node:child_process";
import { root } from "../../../base/root";

it("ends a command while a connection is still being opened, or is opened again", () => {
  const script = `
    require("./tools/loader/typescript.js");
    require("./cli/base/command/runMain.ts").command(async () => {
      const connect = () => require("node:net").connect({ host: "silent.test", port: 1, lookup() {} });
      const held = setTimeout(() => console.log("held"), 20_000);
      connect().on("close", () => connect().on("close", () => clearTimeout(held)));
      return 3;
    });`;
  const end = spawnSync(process.execPath, ["-e", script], { cwd: root, encoding: "utf8" });
  expect([end.status, end.stdout]).toEqual([3, ""]);
});
