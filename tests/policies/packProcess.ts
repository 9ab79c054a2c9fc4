import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { credentials } from "@grpc/grpc-js";
import { AnalyzerClient } from "@pulumi/pulumi/proto/analyzer_grpc_pb";
import { downloadsVariable } from "../../base/render/downloads";

const root = join(__dirname, "../..");
const packDirectory = join(root, "policies");

/** The pack as a process of the engine, with a client. */
export interface PackProcess {
  readonly client: AnalyzerClient;
  readonly stop: () => Promise<void>;
}

async function firstLine(child: ChildProcess): Promise<string> {
  if (child.stdout === null) throw new Error("the pack has no standard output");
  for await (const line of createInterface({ input: child.stdout })) return line;
  throw new Error("the pack ended before it named its port");
}

/**
 * Starts the pack for a preview.
 *
 * @param config configuration that Pulumi's own language host gives to the process
 * @param isOffline starts it as an offline engine does, which is faster
 */
export async function startPack(
  config: object = {},
  program = packDirectory,
  { isOffline = false } = {},
): Promise<PackProcess> {
  const runner = join(root, "node_modules/@pulumi/pulumi/cmd/run-policy-pack");
  const options = isOffline ? ["--require", join(root, "simulation/engine/preload.js")] : [];
  const child = spawn(process.execPath, [...options, runner, "127.0.0.1:1", program], {
    cwd: packDirectory,
    env: {
      PATH: process.env["PATH"],
      [downloadsVariable]: "local",
      PULUMI_NODEJS_PROJECT: "hybrid",
      PULUMI_NODEJS_STACK: "test",
      PULUMI_NODEJS_DRY_RUN: "true",
      PULUMI_CONFIG: JSON.stringify(config),
    },
    stdio: ["ignore", "pipe", "inherit"],
  });
  const ended = new Promise<void>((resolve) =>
    child.once("exit", () => {
      resolve();
    }),
  );
  const client = new AnalyzerClient(
    `127.0.0.1:${await firstLine(child)}`,
    credentials.createInsecure(),
  );
  return {
    client,
    stop: async () => {
      client.close();
      child.kill();
      await ended;
    },
  };
}
