import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { passphraseFile } from "../../../../cli/stack/passphrase";
import { type JsonObject, objectAt } from "../../../../base/json";
import { PulumiCli } from "../../../../base/pulumi/cli";
import { secretSignature, signatureKey } from "../../../../base/pulumi/engineValues";
import type { ExportedState } from "../../../../base/pulumi/state";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import { type Declaration, ownerTools } from "../../harness/declaration";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { stepOf } from "../../harness/runbooks/page";
import { stack } from "../../harness/owner";
import { app, type Home, up, withHome } from "../../grounds/cluster/home";
import { checkEnd } from "../../harness/hybrid";

const earlierValue = "GeneratedByRelease030AndKeptEver";

const diary = (secrets: JsonObject = {}): JsonObject =>
  app("diary", {
    volumes: { "/data": 1 },
    secrets: { OLD: { generate: 32 }, KEY: { generate: 32 }, HASH: { bcrypt: "KEY" }, ...secrets },
  });
const client = app("client", { secrets: { COPY: { app: "diary", secret: "KEY" } } });

const passphraseOf = ({ owner }: Home) => ({
  PULUMI_CONFIG_PASSPHRASE: readFileSync(passphraseFile(owner.project, stack), "utf8").trim(),
});

const pulumiOf = (home: Home): PulumiCli =>
  new PulumiCli({
    stack,
    cwd: home.owner.project,
    env: { ...home.context.stage.lab.forOperators.env, ...passphraseOf(home) },
  });

/** The variables of all Secrets `program` in the cluster. */
async function values({ owner }: Home): Promise<Readonly<Record<string, string>>> {
  const api = ApiClient.fromKubeconfig(
    readFileSync(path.join(owner.project, "kubeconfig"), "utf8"),
  );
  const secrets = await api.list("v1", "Secret").finally(() => {
    api.close();
  });
  return Object.fromEntries(
    secrets
      .filter(({ metadata }) => metadata.name === "program")
      .flatMap((secret) => Object.entries(objectAt(secret, "data") as Record<string, string>))
      .map(([key, value]) => [key, Buffer.from(value, "base64").toString()]),
  );
}

/** Adds the random password that release 0.3.0 has for the variable `OLD`. */
function withEarlierPassword(state: ExportedState): ExportedState {
  const { resources } = state.deployment;
  const model = resources.find(({ urn }) => urn.endsWith("-auth-dns-api-key"));
  const notes = resources.find(({ type }) => type === resourceType.app);
  if (model === undefined || notes === undefined) throw new Error("the state is incomplete");
  const parent = notes.urn.replace(/notes$/, "diary");
  const result = {
    [signatureKey]: secretSignature,
    plaintext: JSON.stringify(earlierValue),
  };
  const password = {
    ...model,
    urn: `${parent.replace(`${resourceType.app}::`, () => `${resourceType.app}$${model.type}::`)}-OLD`,
    parent,
    protect: false,
    outputs: { ...model.outputs, result },
  };
  const all = [...resources, { ...notes, urn: parent }, password];
  return { ...state, deployment: { ...state.deployment, resources: all } };
}

async function run(home: Home): Promise<void> {
  const { context, owner, setApps } = home;
  const pulumi = pulumiOf(home);
  const notes = app("notes");
  const runStep = async (step: string, variables: Record<string, string>): Promise<void> => {
    context.runSteps.add(step);
    const env = { ...passphraseOf(home), STACK: stack, APP: "diary", ...variables };
    checkEnd(context, await owner.shell(stepOf(step), env), 0);
  };
  const older = await pulumi.state();

  const first = await context.step("an application with an earlier and a new key", async () => {
    await pulumi.importState(withEarlierPassword(older));
    setApps(notes, diary(), client);
    const end = await owner.hybrid(up(true));
    checkEnd(context, end, 0);
    context.check("a new name is no question", end.output.includes("takes over"), false);
    return values(home);
  });
  context.check("the earlier value stays", first["OLD"], earlierValue);
  context.check("the new key", /^[A-Za-z0-9]{32}$/.test(first["KEY"] ?? ""), true);
  context.check("its copy", first["COPY"], first["KEY"]);

  await context.step("after a removal, the name is a question and has the same keys", async () => {
    const yes = { "[yes/no]": (command: ChildProcess) => command.stdin?.write("yes\n") };
    setApps(notes);
    const removal = await owner.hybrid(up(false), { isTerminal: true, at: yes });
    checkEnd(context, removal, 0, "it gets the same generated secrets again");
    context.check("the Secrets are deleted", await values(home), {});
    setApps(notes, diary(), client);
    const end = await owner.hybrid(up(false), { isTerminal: true, at: yes });
    checkEnd(context, end, 0, "'diary' takes over what remains", "volume data (1 GiB");
    context.check("all values", await values(home), first);
  });

  await context.step("an older state changes no key", async () => {
    await pulumi.importState(older);
    checkEnd(context, await owner.hybrid(up(true)), 1, "the state is outdated");
    checkEnd(context, await owner.hybrid(["state", "backup", "--supersede"]), 0);
    const end = await owner.hybrid(up(true));
    checkEnd(context, end, 1, "has 1 problem", "would change OLD in the Secret diary/program");
    const { code, output } = await pulumi.run(["up", "--yes", "--skip-preview"]);
    checkEnd(
      context,
      { code, output },
      1,
      "error: Pulumi.main.yaml has 1 problem",
      "would change OLD",
    );
    context.check("all values after the refusals", await values(home), first);
    await runStep("lasting-keys#keep", { VARIABLE: "OLD", STORED: "diaryKey" });
    setApps(notes, diary({ OLD: { config: "diaryKey" } }), client);
    checkEnd(context, await owner.hybrid(up(true)), 0);
    context.check("all values after the fix", await values(home), first);
  });

  await context.step("only another number changes a key", async () => {
    setApps(notes, diary({ OLD: { config: "diaryKey" }, KEY: { generate: 40 } }), client);
    checkEnd(context, await owner.hybrid(up(true)), 1, "expected the length 32, got 40");
    setApps(notes, diary({ OLD: { config: "diaryKey" } }), client);
    await runStep("lasting-keys#rotate", { KEY: "app/diary/KEY", NUMBER: "2" });
    checkEnd(context, await owner.hybrid(up(true)), 0);
    const rotated = await values(home);
    const changed = Object.keys(first).filter((key) => rotated[key] !== first[key]);
    context.check("changed values", changed.toSorted(), ["COPY", "HASH", "KEY"]);
    const printed = [...Object.values(first), ...Object.values(rotated)];
    const texts = `${owner.transcript}${await pulumi.stateText()}`;
    context.check(
      "values in the output, or in clear in the state",
      printed.filter((value) => texts.includes(value)),
      [],
    );
  });
}

export const lastingKeys: Declaration = {
  name: "lasting-keys",
  description:
    "generated keys survive a removal and an older state; only their number changes them",
  tools: ownerTools,
  run: (context) => withHome(context, [app("notes")], run),
};
