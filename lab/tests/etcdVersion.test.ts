import { execFileSync } from "node:child_process";
import path from "node:path";
import { root } from "../../base/root";

const outputOf = (tool: string, args: string): string =>
  execFileSync(path.join(root, ".tools/bin", tool), args.split(" "), {
    encoding: "utf8",
    stdio: "pipe",
  });

it("runs the etcd that Talos ships", () => {
  // An example in the comments names the default image.
  const config = outputOf("talosctl", "gen config a https://127.0.0.1:6443 -t controlplane -o -");
  const [, shipped] = /etcd:v([\d.]+)/.exec(config) ?? [];
  expect(outputOf("etcd", "--version")).toContain(`etcd Version: ${shipped}\n`);
});
