import path from "node:path";
import { withProxmoxRoot } from "../../../../cli/stack/vendors/proxmoxRoot";
import { replaceFile } from "../../../../base/replaceFile";
import { simulatedVariable } from "../../../../config/run/simulatedRun";
import {
  proxmoxInstallation,
  type ProxmoxPlace,
  serveVendors,
} from "../../../../simulation/http/serveVendors";
import { setUpProxmox } from "../../../../simulation/proxmox/hostsOfStack";
import { EngineProject } from "../../../support/engine";
import { settings } from "../../../support/settings";
import type { DrillContext } from "../../harness/drill";
import { Accounts, installProviders, tokens } from "./plugins";

/** The real provider sends its token only to a server whose certificate has the root of the settings. */
export async function verifiesCertificate(context: DrillContext): Promise<void> {
  const project = EngineProject.ofFixture("proxmoxTrust");
  const home = path.dirname(project.world.directory);
  const [own, other] = [await proxmoxInstallation(), await proxmoxInstallation()];
  let vendors = await serveVendors(project.world, new Accounts(), own);
  const endpoint = vendors.proxmox;
  const serve = async (place: ProxmoxPlace): Promise<void> => {
    vendors.close();
    vendors = await serveVendors(project.world, new Accounts(), {
      ...place,
      endpoint: new URL(endpoint),
    });
  };
  const pulumi = (line: string, trust: object, env: NodeJS.ProcessEnv = {}) => {
    const sites = { home: { proxmox: { endpoint, insecure: false, ...trust } } };
    return project
      .cli("test", {
        FIXTURE_SETTINGS: JSON.stringify({ sites }),
        FIXTURE_TOKEN: tokens.PROXMOX_VE_API_TOKEN,
        [simulatedVariable]: undefined,
        ...env,
      })
      .run(line.split(" "));
  };
  const [up, refresh] = ["up --yes --skip-preview", "refresh --yes --skip-preview"];
  const verified = { ca: own.root };
  const stackFile = { config: { "hybrid:sites": { home: { proxmox: verified } } } };
  replaceFile(path.join(home, "Pulumi.test.yaml"), JSON.stringify(stackFile));
  const exported = { PROXMOX_VE_INSECURE: "true" };
  const ofCommands = withProxmoxRoot({ directory: home, stack: "test" }, exported);
  const ends = (
    name: string,
    { code, output }: { code: number; output: string },
    text?: string,
  ): void => {
    const isExpected = text === undefined ? code === 0 : code !== 0 && output.includes(text);
    context.check(name, isExpected || output, true);
  };

  try {
    installProviders(context, home, vendors);
    setUpProxmox(project.world, settings());
    await project.pulumi(["stack", "init", "test"]);
    await context.step(
      "with `insecure`, a server with another certificate gets the token",
      async () => {
        await serve(other);
        ends("the deployment", await pulumi(up, { insecure: true }));
        context.check("it has got requests", vendors.requests.length > 0, true);
      },
    );
    await context.step("plain Pulumi stops, and the printed line lets it verify", async () => {
      await serve(own);
      const stopped = await pulumi(up, verified);
      ends("without the line", stopped, "export SSL_CERT_FILE=");
      const [, SSL_CERT_FILE] = /export SSL_CERT_FILE='(.*)'/.exec(stopped.output) ?? [];
      const updated = await pulumi(up, verified, { SSL_CERT_FILE });
      ends("with the line", updated);
      context.check(
        "only the provider changes",
        /1 updated\s+4 unchanged/.test(updated.output) || updated.output,
        true,
      );
      ends("a refresh with the line", await pulumi(refresh, verified, { SSL_CERT_FILE }));
      context.check("it has got requests", vendors.requests.length > 0, true);
    });
    await context.step("a server with another certificate gets no request", async () => {
      await serve(other);
      ends("another root", await pulumi(refresh, verified, ofCommands), "unknown authority");
      context.check("its requests", vendors.requests, []);
    });
    await context.step(
      "PROXMOX_VE_INSECURE overrides `insecure: false`, so the program refuses it",
      async () => {
        ends(
          "a deployment",
          await pulumi(up, verified, { ...ofCommands, ...exported }),
          "unset PROXMOX_VE_INSECURE",
        );
        context.check("its requests", vendors.requests, []);
        await pulumi(refresh, verified, exported);
        context.check(
          "a plain refresh, which runs no program, sends requests",
          vendors.requests.length > 0,
          true,
        );
      },
    );
    await context.step("the environment of the commands reaches the own server", async () => {
      await serve(own);
      ends("a destruction", await pulumi("destroy --yes --skip-preview", verified, ofCommands));
    });
  } finally {
    vendors.close();
    project.dispose();
  }
}
