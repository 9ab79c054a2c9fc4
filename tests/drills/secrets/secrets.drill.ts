import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { Inventory } from "../../../simulation/plugins/inventory";
import { providers } from "../../../simulation/plugins/providers";
import { secretTexts } from "../../../simulation/plugins/values";
import { runningProcesses } from "../../../simulation/runningProcesses";
import { type Secret, Search } from "../../support/secretsSearch";
import type { Lab } from "../../../lab/lab";
import type { Declaration } from "../harness/declaration";
import { PlantedSettings } from "./plantedSettings";
import { Owner } from "../harness/owner";
import { missingForOwner } from "../grounds/daemons/prerequisites";
import { writeBackupSettings } from "../../../cli/deploy/interview/project";

/** Files of the simulated vendors and of the control plane, which have to contain keys. */
const isExempt = (file: string): boolean => /^(world\.sqlite|pki\/)/.test(file);

/** The cluster's own data also has the settings. */
const holdsSettings = (file: string): boolean => isExempt(file) || file.startsWith("etcd/");

const isCertificate = ({ text }: Secret): boolean =>
  [text, Buffer.from(text, "base64").toString("latin1")].some((form) =>
    form.startsWith("-----BEGIN CERTIFICATE"),
  );

/** Every secret that was configured, or that a provider generated. */
function secretsOf(lab: Lab): readonly Secret[] {
  const configured = Object.entries(lab.secrets).map(([name, text]) => ({ name, text }));
  const generated = Object.keys(providers).flatMap((provider) =>
    new Inventory(lab.world, provider)
      .all()
      .flatMap(({ type, inputs, outputs }) =>
        [...secretTexts(inputs), ...secretTexts(outputs)].map((text) => ({ name: type, text })),
      ),
  );
  return [...configured, ...generated].filter((secret) => !isCertificate(secret));
}

/** Arguments of every process that runs during some work. */
async function argumentsDuring(work: () => Promise<unknown>): Promise<Buffer> {
  const seen = new Set<string>();
  const timer = setInterval(() => {
    for (const { command } of runningProcesses()) seen.add(command.join(" "));
  }, 20);
  await work().finally(() => {
    clearInterval(timer);
  });
  return Buffer.from([...seen].join("\n"));
}

export const secrets: Declaration = {
  name: "secrets",
  description: "no secret or encrypted setting in clear in state, diff, logs, files or processes",
  tools: ["cluster", "kubectl", "helm"],
  missing: missingForOwner,
  run: async (context) => {
    const { lab } = context.stage;
    await lab.start();
    lab.configure(context.stage.stackFile);
    lab.provideSnapshot();
    // Without the bucket of `stage.owner()`, whose server `make test-lab` does not build.
    const { PULUMI_CONFIG_PASSPHRASE } = lab.forOperators.env;
    const owner = new Owner(context.stage, { ...lab.vendors.variables, PULUMI_CONFIG_PASSPHRASE });
    await writeBackupSettings(owner.project);
    const planted = new PlantedSettings(context, owner);
    const commandLines = await argumentsDuring(async () => {
      await context.step("up, with encrypted settings", () => planted.deploy());
      await context.step("a new version, and a newly encrypted value", () => planted.update());
      // The history of the state keeps the earlier runs.
      await context.step("up, without them", () => context.stage.cluster());
    });
    const markers = new Search(planted.markers);
    context.check("no file has a marker", markers.inFiles(lab.directory, holdsSettings), []);
    context.check("no process had a marker in its arguments", markers.namesIn(commandLines), []);
    const known = secretsOf(lab);
    const search = new Search(known);
    const kinds = ["hybrid:hcloudToken", "machine/secrets", "randomPassword"];
    const found = kinds.filter((kind) => known.some(({ name }) => name.includes(kind)));
    context.check("secrets of each origin are known", found, kinds);
    const atVendors = search.inFiles(lab.directory, (file) => !isExempt(file));
    context.check(
      "the search finds secrets in files that must contain them",
      atVendors.length > 0,
      true,
    );
    context.check("no other file contains one", search.inFiles(lab.directory, isExempt), []);
    const { output } = await lab.pulumi(["stack", "output", "--json"]);
    context.check("no output shows one", search.namesIn(Buffer.from(output)), []);
    const stackFile = readFileSync(lab.forOperators.configFile, "utf8");
    const { config } = parse(stackFile) as { readonly config: Readonly<Record<string, unknown>> };
    const encrypted = Object.keys(config).filter((key) =>
      JSON.stringify(config[key]).startsWith('{"secure":"v1:'),
    );
    context.check(
      "the stack file encrypts them",
      encrypted.sort(),
      Object.keys(lab.secrets).sort(),
    );
    context.check("processes were seen", commandLines.includes("pulumi up"), true);
    context.check("no process had one in its arguments", search.namesIn(commandLines), []);
    context.check("no running process has one", search.inProcesses(lab.directory), []);
  },
};
