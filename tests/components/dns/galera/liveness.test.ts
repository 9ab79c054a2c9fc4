import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { livenessCommand } from "../../../../components/galeraDns/galera/liveness";

/** Exit code of the probe with a shell script in place of the `mariadb` client. */
function probeWith(client: string): number | null {
  const directory = mkdtempSync(path.join(tmpdir(), "liveness-"));
  try {
    writeFileSync(path.join(directory, "mariadb"), `#!/bin/sh\n${client}\n`, { mode: 0o755 });
    const [program, ...args] = livenessCommand;
    const PATH = `${directory}:${process.env["PATH"] ?? ""}`;
    return spawnSync(program, args, { env: { PATH, MARIADB_ROOT_PASSWORD: "a b" } }).status;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const reportStatus = (status: string): string => `printf 'wsrep_cluster_status\\t${status}\\n'`;

describe("liveness probe of a Galera node", () => {
  it.each([
    ["with quorum", reportStatus("Primary")],
    ["without quorum", reportStatus("non-Primary")],
    ["that rejects the root password", "echo denied >&2; exit 1"],
  ])("succeeds for a Galera node %s", (_, client) => {
    expect(probeWith(client)).toBe(0);
  });

  it("fails for a Galera node that has left the cluster", () => {
    expect(probeWith(reportStatus("Disconnected"))).toBe(1);
  });

  it("logs in with the root password of the pod", () => {
    expect(probeWith(`[ "$MYSQL_PWD" = "a b" ] && ${reportStatus("Disconnected")}`)).toBe(1);
  });
});
