import { readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { type Declaration, ownerTools } from "../harness/declaration";
import { Terminal } from "../grounds/cluster/terminal";

export const leave: Declaration = {
  name: "leave",
  description: "everything is exported, and only the expected files have secrets in clear",
  tools: ownerTools,
  follows: "rotate-secrets",
  run: async (context) => {
    const { lab } = context.stage;
    const cluster = await context.step("every pod is ready", () => context.stage.cluster());
    const [NODE = ""] = cluster.named(({ site }) => site === "vps");
    const terminal = await Terminal.open(context, {
      ADDRESS: cluster.addressOf(NODE),
      ZONE: "example.org",
    });
    await context.step("everything is exported", async () => {
      for (const step of ["directory", "state", "access", "render", "objects", "volumes"]) {
        await terminal.run(`leave#${step}`);
      }
      const directory = path.join(terminal.directory, "export");
      const textOf = (file: string): string => readFileSync(path.join(directory, file), "utf8");
      const configurations = readdirSync(path.join(directory, "rendered", "nodes"));
      const missing = cluster
        .named()
        .filter((node) => !configurations.some((file) => file.includes(node)));
      context.check("every node has a machine config", missing, []);
      context.check("only the user can read the export", statSync(directory).mode & 0o077, 0);
      const token = lab.secrets["hybrid:proxmoxApiToken"] ?? "";
      const files = ["state.json", "state-in-clear.json", "settings-in-clear.json"];
      context.check(
        "only the expected files contain secrets in clear",
        files.filter((file) => textOf(file).includes(token)),
        files.slice(1),
      );
      const unsaved = textOf("kinds").trim().split("\n");
      const kinds = unsaved.filter((kind) => !readdirSync(directory).includes(`${kind}.yaml`));
      context.check("every kind of object has its file", kinds, []);
    });
  },
};
