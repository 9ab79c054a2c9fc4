import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { startCommand } from "../../../../components/galeraDns/galera/start";

const uuid = "0a1b2c3d-0000-11f1-8000-000000000001";
const zeroUuid = uuid.replaceAll(/\w/g, "0");
const position = `--wsrep-start-position=${uuid}:42`;
let data: string;
const write = (name: string, text: string): void => {
  writeFileSync(path.join(data, name), text, { mode: 0o755 });
};
const stateOf = (id: string, flag: number): string =>
  `version: 2.1\nuuid:    ${id}\nseqno:   -1\nsafe_to_bootstrap: ${flag}\n`;
const writeState = (id: string, flag = 0): void => {
  write("grastate.dat", stateOf(id, flag));
};

/** @returns the printed position, and the arguments of the image's entry point */
function start(recovery = `echo "[Note] WSREP: Recovered position: ${uuid}:42" >&2`): string[] {
  write("mariadbd", `#!/bin/sh\n${recovery}\n`);
  write("docker-entrypoint.sh", '#!/bin/sh\necho "$*"\n');
  const [program, ...args] = startCommand(data);
  const env = { PATH: `${data}:${process.env["PATH"] ?? ""}` };
  return spawnSync(program, args, { env, encoding: "utf8" }).stdout.trim().split("\n");
}

beforeEach(() => {
  data = mkdtempSync(path.join(tmpdir(), "galera-start-"));
});
afterEach(() => {
  rmSync(data, { recursive: true });
});

describe("the start of a Galera pod", () => {
  it("prints the recovered position, and starts with it", () => {
    writeState(uuid);
    expect(start()).toEqual([`Galera position: ${uuid}:42`, `mariadbd ${position}`]);
  });

  it("starts a new cluster once for the file of the runbook", () => {
    writeState(uuid);
    write("bootstrap", "");
    expect(start()[1]).toBe(`mariadbd ${position} --wsrep-new-cluster`);
    expect(readFileSync(path.join(data, "grastate.dat"), "utf8")).toContain("bootstrap: 1");
    expect(start()[1]).toBe(`mariadbd ${position}`);
  });

  it.each([
    ["clears", "an incomplete state transfer", zeroUuid, undefined, 0],
    ["keeps", "a crash of the only member", uuid, undefined, 1],
    ["keeps", "a failed recovery", uuid, "exit 1", 1],
    ["keeps", "a crash, if the UUID ends in 1", zeroUuid.replace(/0$/, "1"), undefined, 1],
  ])("%s safe_to_bootstrap after %s", (_verb, _cause, id, recovery, flag) => {
    writeState(id, 1);
    start(recovery);
    expect(readFileSync(path.join(data, "grastate.dat"), "utf8")).toBe(stateOf(id, flag));
  });

  it.each([
    ["an empty disk", undefined, undefined],
    ["an incomplete state transfer", zeroUuid, undefined],
    ["a failed recovery", uuid, "exit 1"],
    ["a recovery without a position", uuid, `echo "WSREP: Recovered position: ${uuid}:-1"`],
  ])("only joins after %s, also with that file", (_, id, recovery) => {
    if (id !== undefined) writeState(id);
    write("bootstrap", "");
    expect(start(recovery)).toEqual(["Galera position: unknown", "mariadbd"]);
  });
});
