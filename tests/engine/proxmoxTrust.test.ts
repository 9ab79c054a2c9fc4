import { simulatedVariable } from "../../config/run/simulatedRun";
import { EngineProject } from "../support/engine";
import { privateRoot } from "../support/privateRoot";

const project = EngineProject.ofFixture("proxmoxTrust");
afterAll(() => {
  project.dispose();
});

it("plain Pulumi stops until the provider has the root, and while a variable switches its verification off", async () => {
  await project.pulumi(["stack", "init", "test"]);
  const proxmox = { endpoint: "https://127.0.0.1:1/", insecure: false, ca: await privateRoot() };
  const preview = (env: NodeJS.ProcessEnv) =>
    project
      .cli("test", {
        FIXTURE_SETTINGS: JSON.stringify({ sites: { home: { proxmox } } }),
        FIXTURE_TOKEN: "hybrid@pve!pulumi=0b9f6c1e-5d3a-4e7b-9c2f-8a1d4e6f7b30",
        [simulatedVariable]: undefined,
        ...env,
      })
      .run(["preview"]);
  const { code, output } = await preview({});
  const [, SSL_CERT_FILE] = /export SSL_CERT_FILE='(.*)'/.exec(output) ?? [];
  expect([code === 0, SSL_CERT_FILE]).toEqual([false, expect.stringMatching(/roots\/test\.pem$/)]);
  expect(await preview({ SSL_CERT_FILE })).toMatchObject({ code: 0 });
  expect((await preview({ SSL_CERT_FILE, PM_VE_INSECURE: "1" })).output).toContain(
    "unset PM_VE_INSECURE",
  );
});
