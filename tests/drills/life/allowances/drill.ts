import path from "node:path";
import { parseDocument } from "yaml";
import { dummySetting } from "../../../../simulation/engine/dummyStack";
import { exampleText } from "../../../support/examples";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { startFlux } from "../../grounds/realNode/gitops/flux";
import { GitServer } from "../../grounds/realNode/gitops/gitServer";
import type { Stoppable } from "../../harness/confinedProcess";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { requireEnd } from "../../harness/hybrid";
import { acceptLoopback } from "../../harness/owner";
import { randomNumbers } from "../../harness/randomNumbers";
import { Couriers } from "./couriers";
import { generatedAllowances, shuffled } from "./generate";
import { type Allowance, keyOf, Ledger, newClass } from "./ledger";
import { application, fillEachAllowance, moves, sendAtOnce, storageClass } from "./moves";
import { answerOf, type Session } from "./session";
import { claimName } from "./ways";

const login = { username: "flux", password: dummySetting };

function stackFile(allowances: readonly Allowance[], server: GitServer): string {
  const file = parseDocument(exampleText("one-vps"));
  const sections = {
    apps: [application],
    gitops: { path: "cluster", url: server.httpsUrl, username: login.username },
    hetznerVolumes: Object.fromEntries(
      allowances.map(({ count, totalGiB, ...target }) => [keyOf(target), { count, totalGiB }]),
    ),
    policy: {
      budget: { storageEuros: 30 },
      rules: {
        "hetzner-volumes-are-capped": { maximumVolumes: 20 },
        "claims-per-site-are-bounded": { vpsGib: 300 },
      },
    },
  };
  for (const [key, section] of Object.entries(sections))
    file.setIn(["config", `hybrid:${key}`], file.createNode(section));
  return file.toString();
}

async function runSteps(
  context: DrillContext,
  server: GitServer,
  started: Stoppable[],
): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const seed = Number(process.env["SEED"] ?? 1);
  const random = randomNumbers(seed);
  const ledger = new Ledger(generatedAllowances(random));
  const text = lab.adopt(stackFile(ledger.allowances, server));
  const cluster = await context.step("deployment", () => stage.cluster(text, []));
  const owner = await stage.owner();
  const printedEuros = await context.step(`the preview with SEED=${seed}`, async () => {
    owner.edit((file) => {
      acceptLoopback(file, lab.networks);
    });
    const end = await owner.hybrid(["preview", "--live", "--verbose"]);
    requireEnd(context, end, 0);
    context.measure("storage", ["", ...(end.output.match(/.* GB\)/g) ?? [])].join("\n"));
    return Number(/([\d.]+) +storage, included above/.exec(end.output)?.[1]);
  });
  const couriers = new Couriers(context, cluster, owner, server);
  let serial = 0;
  const session: Session = {
    context,
    cluster,
    couriers,
    random,
    ledger,
    printedEuros,
    client: cluster.client(),
    unmanaged: new Set(),
    newName: () => claimName((serial += 1)),
  };
  await context.step("Flux starts, and creates the class that an allowance names", async () => {
    const { certificateFile } = server;
    await startFlux(cluster, { directory: lab.directory, certificateFile, started });
    context.check("the class", answerOf(await couriers.flux(storageClass(newClass))), "accepted");
  });
  await context.step("the most expensive use", () => fillEachAllowance(session));
  await context.step("ten claims at once", () => sendAtOnce(session));
  const rounds = Number(process.env["ROUNDS"] ?? 2);
  for (let round = 1; round <= rounds; round += 1) {
    await context.step(`round ${round} of ${rounds}`, async () => {
      for (const move of shuffled(random, moves)) await move(session);
    });
  }
}

export const allowancesDrill: Declaration = {
  name: "allowances",
  description:
    "generated claims from kubectl, Helm and Flux never cost more than the preview has printed: SEED=<number>, ROUNDS=<number>",
  tools: [...ownerTools, "flux"],
  missing: () =>
    missingPrerequisites({
      commands: { git: "git", openssl: "openssl", "ssh-keyscan": "openssh-client" },
    }),
  run: async (context) => {
    const server = await GitServer.start(path.join(context.stage.lab.directory, "git"), login);
    const started: Stoppable[] = [];
    try {
      await runSteps(context, server, started);
    } finally {
      for (const program of [...started, server]) await program.stop();
    }
  },
};
