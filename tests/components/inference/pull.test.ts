import { spawnSync } from "node:child_process";
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { pullSpec } from "../../../components/gpuInference/modelServer";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../../base/json";
import { models } from "./recordedInference";
import { hangSeconds } from "../../support/hang";

/**
 * Runs the script of the job with a fake `ollama`.
 *
 * @param serve shell commands of `ollama serve`. The server is ready once the file READY exists
 * @returns the exit code and the downloaded models, or the reason of a failure
 */
function pull(
  serve: string,
  refused = "",
  store?: string,
): { readonly status: number | null; readonly pulled: string } {
  const directory = mkdtempSync(path.join(tmpdir(), "pull-"));
  try {
    const [pulled, ready] = [path.join(directory, "pulled"), path.join(directory, "ready")];
    writeFileSync(pulled, "");
    const ollama = path.join(directory, "ollama");
    writeFileSync(
      ollama,
      `#!/bin/sh
case "$1" in
  serve) ${serve} ;;
  list) test -e ${ready} ;;
  pull) [ "$2" != "${refused}" ] || { printf 'pulling Error: 412:\\nneeds a newer Ollama\\n' >&2; exit 1; }
    echo "$2" >>${pulled} ;;
esac
`.replaceAll("READY", ready),
    );
    chmodSync(ollama, 0o755);
    const spec = JSON.parse(JSON.stringify(pullSpec({ models }))) as JsonObject;
    const [container] = objectsAt(valueAt(spec, "template", "spec"), "containers");
    const env = Object.fromEntries(
      objectsAt(container, "env").map((variable) => [
        textAt(variable, "name"),
        textAt(variable, "value"),
      ]),
    );
    const [shell = "", ...args] = (container?.["command"] ?? []) as unknown as readonly string[];
    const { status } = spawnSync(shell, args, {
      env: {
        ...env,
        HOME: directory,
        OLLAMA_MODELS: store ?? directory,
        REASON_FILE: pulled,
        PATH: `${directory}:/usr/bin:/bin`,
      },
      stdio: "ignore",
      timeout: hangSeconds * 1_000,
      killSignal: "SIGKILL",
    });
    return { status, pulled: readFileSync(pulled, "utf8") };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

describe("download job", () => {
  it("waits for its model server and downloads every model", () => {
    const pulled = models.map(({ name }) => `${name}\n`).join("");
    expect(pull("sleep 0.5; touch READY")).toEqual({ status: 0, pulled });
  });

  it("fails with Ollama's reason", () => {
    const { status, pulled } = pull("touch READY; sleep 1", models[0]?.name);
    expect([status, pulled]).toEqual([1, expect.stringMatching(/^412:\nneeds a newer Ollama\n/)]);
  });

  it("deletes only a download whose record of progress has stayed empty", () => {
    const store = mkdtempSync(path.join(tmpdir(), "models-"));
    const broken = { "a-partial": "data", "a-partial-0": "{}", "a-partial-1": "" };
    const kept = { a: "data", "b-partial": "", "b-partial-0": "{}", c: "", "new-partial-0": "" };
    mkdirSync(`${store}/blobs`);
    for (const [name, text] of Object.entries({ ...broken, ...kept })) {
      writeFileSync(`${store}/blobs/${name}`, text);
      if (!name.startsWith("new")) utimesSync(`${store}/blobs/${name}`, 1, 1);
    }
    pull("touch READY; sleep 1", "", store);
    const left = readdirSync(`${store}/blobs`).sort();
    rmSync(store, { recursive: true });
    expect(left).toEqual(Object.keys(kept));
  });

  it("fails if its model server does not start", () => {
    expect(pull("exit 1")).toEqual({ status: 1, pulled: "" });
  });
});
