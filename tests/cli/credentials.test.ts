import { spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parse } from "yaml";
import { filesFromState } from "../../cli/stack/cluster/fromState";
import { program } from "../../base/root";
import { closeFakes, FakeCluster, fakeProject, fakeStackFile } from "../support/fakeCluster";
import { stateText } from "../support/fakePulumi";
import { machineSecrets } from "../support/machineSecrets";
import { runHybrid } from "../support/runHybrid";
import { settings } from "../support/settings";

/** A secret in the output of `pulumi stack export --show-secrets`. */
const secret = (value: unknown) => ({
  "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
  plaintext: JSON.stringify(value),
});
const nodeState = (hostname: string, address: string) => ({
  urn: "node",
  type: "hybrid:cluster:TalosNode",
  outputs: { hostname, address },
});
const now = new Date("2030-05-05T00:00:00Z");

describe("hybrid credentials", () => {
  it("signs new client certificates with the authorities in the state", async () => {
    const { certs, ...others } = await machineSecrets();
    const os = { ...certs.os, key: secret(certs.os.key) };
    const resources = [
      {
        urn: "secrets",
        type: "talos:machine/secrets:Secrets",
        // The expired client certificate is not used.
        outputs: {
          clientConfiguration: { clientCertificate: "old" },
          machineSecrets: secret({ ...others, certs: { ...certs, os } }),
        },
      },
      nodeState("talos-vps-cp-1", "203.0.113.2"),
      nodeState("talos-pve-worker-0", "10.2.2.1"),
    ];
    const state = { version: 3, deployment: { resources } };
    const { kubeconfig, talosconfig } = await filesFromState("prod", settings(), state, now);
    expect(parse(talosconfig)).toMatchObject({
      contexts: { hybrid: { endpoints: ["203.0.113.2"], nodes: ["203.0.113.2", "10.2.2.1"] } },
    });
    expect(parse(kubeconfig)).toMatchObject({ "current-context": "hybrid-talos-vps-cp-1" });
    const { contexts } = parse(talosconfig) as { contexts: { hybrid: { crt: string } } };
    const { users } = parse(kubeconfig) as {
      users: [{ user: { "client-certificate-data": string } }];
    };
    for (const [certificate, { cert }] of [
      [contexts.hybrid.crt, certs.os],
      [users[0].user["client-certificate-data"], certs.k8s],
    ] as const) {
      const client = new X509Certificate(Buffer.from(certificate, "base64"));
      const authority = new X509Certificate(Buffer.from(cert, "base64"));
      expect(client.verify(authority.publicKey)).toBe(true);
      expect(new Date(client.validTo).getTime()).toBeGreaterThan(now.getTime());
    }
  });

  it.each([
    ["no machine secrets", []],
    ["no control plane with an address", [nodeState("talos-pve-worker-0", "10.2.2.1")]],
  ])("rejects a state with %s", async (missing, nodes) => {
    const secrets = {
      urn: "secrets",
      type: "talos:machine/secrets:Secrets",
      outputs: { machineSecrets: await machineSecrets() },
    };
    const resources = nodes.length === 0 ? [] : [secrets, ...nodes];
    const create = () => filesFromState("prod", settings(), { deployment: { resources } }, now);
    expect(create).toThrow(`prod: the state has ${missing}. Fix: hybrid up --stack prod`);
  });
});

describe("the command of hybrid credentials", () => {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-credentials-"));
  afterAll(() => {
    rmSync(directory, { recursive: true });
    closeFakes();
  });

  it("keeps the files of each stack in keys/, which Git ignores, and the last ones in the project", async () => {
    const project = fakeProject({
      "Pulumi.main.yaml": fakeStackFile(),
      "Pulumi.larger.yaml": fakeStackFile(),
    });
    const read = (file: string): string => readFileSync(path.join(project, file), "utf8");
    for (const stack of ["main", "larger"]) {
      const fake = await FakeCluster.start({ stack });
      const { code, stdout } = await runHybrid(`credentials --stack ${stack}`, {
        directory: project,
        env: { PULUMI_CONFIG_PASSPHRASE: "a" },
        programs: { pulumi: () => ({ stdout: stateText(fake.resources) }) },
      });
      expect([code, stdout]).toEqual([
        0,
        expect.stringMatching(/^wrote kubeconfig and talosconfig/),
      ]);
      expect(read(`keys/${stack}.kubeconfig`)).toContain(fake.controlPlanes[0]?.address);
    }
    for (const kind of ["kubeconfig", "talosconfig"]) {
      expect(read(kind)).toBe(read(`keys/larger.${kind}`));
      expect(read(kind)).not.toBe(read(`keys/main.${kind}`));
      expect(statSync(path.join(project, `keys/main.${kind}`)).mode & 0o777).toBe(0o600);
    }
    const git = (...args: string[]) => spawnSync("git", args, { cwd: project, encoding: "utf8" });
    git("init");
    expect(git("status", "--porcelain").stdout).toMatch(/^(?!.*keys).*Pulumi\.yaml/s);
  });

  it("reports a missing stack file in one line", () => {
    const command = [...program("cli/main.ts"), "credentials", "--stack"];
    const options = { cwd: directory, encoding: "utf8" } as const;
    const { status, stderr } = spawnSync(process.execPath, [...command, "mine"], options);
    expect(status).toBe(2);
    expect(stderr).toMatch(/^.*Pulumi\.mine\.yaml.*\n$/);
  });
});
