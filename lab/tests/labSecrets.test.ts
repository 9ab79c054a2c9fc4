import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../base/root";
import { readStackFile } from "../../platform/stackFile/stackFile";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { configOf, isSecret } from "../../simulation/engine/dummyStack";
import { Lab } from "../lab";

const added = `
  apps:ofOwnCode: { secure: "v1:cipher" }
  apps:token: { secure: "v1:cipher" }
  hybrid:vaultOidcClientSecret: { secure: "v1:cipher" }
  hybrid:appBackups: { bucket: hybrid-backups, endpoint: "https://s3.example.net/" }
  hybrid:apps:
    - name: app
      image: ghcr.io/me/app:1.0.0
      site: home
      user: 1000
      volumes: { /data: 10 }
      secrets: { DB_PASSWORD: { config: db } }
      pullSecret: { registry: ghcr.io, username: me, config: token }
`;

it("encrypts all dummy secrets, so that the operator's commands accept the lab's stack file", () => {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-lab-secrets-"));
  const lab = new Lab({ root, directory });
  try {
    const { configFile } = lab.forOperators;
    writeFileSync(configFile, "encryptionsalt: v1:c2FsdA==:v1:a:b\nconfig: {}\n");
    lab.configure(readStackFile(root, "lab") + added);
    const text = readFileSync(configFile, "utf8");
    expect(parseSettings(text).apps).toHaveLength(1);
    const encrypted = Object.entries(configOf(text)).filter(([, value]) => isSecret(value));
    expect(encrypted.map(([key]) => key)).toEqual(
      expect.arrayContaining([
        "apps:db",
        "apps:ofOwnCode",
        "apps:token",
        "hybrid:backupAccessKeyId",
        "hybrid:backupSecretKey",
        "hybrid:vaultOidcClientSecret",
      ]),
    );
  } finally {
    lab.world.close();
    rmSync(directory, { recursive: true });
  }
});
