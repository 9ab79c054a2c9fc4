import { announcingNode } from "../../../../cli/health/verify/announcingNode";
import type { Lease } from "../../../../base/kubernetes/kinds/builtIn";
import type { Drill } from "../../harness/drill";
import { counted } from "../../grounds/daemons/mesh/network";
import { applyIssuers, certificatesAreIssued } from "./certificates";
import { modelledAttempts } from "./comparison";
import { denialsOf } from "./denials";
import {
  agentsSettle,
  type Context,
  deploy,
  rollOutNameServers,
} from "../../grounds/cilium/deployment";
import type { Example } from "../../grounds/cilium/example";
import type { Flow } from "../../grounds/cilium/flow";
import { builtIn } from "../../grounds/cilium/knownFlows";
import { lanAddressFlows } from "./lanAddress";
import { forwardLate } from "./lateForward";
import { metadataIsDenied } from "./metadata";
import { attemptsOf, failuresOf } from "../../grounds/cilium/probes";
import type { CiliumStage } from "../../grounds/cilium/stage";
import { updateNameServers } from "./update";

type CiliumDrill = Drill<CiliumStage>;

/** One check for each kind. */
async function tryFlows(context: Context, flows: readonly Flow[]): Promise<void> {
  for (const kind of new Set(flows.map((one) => one.kind))) {
    const attempts = flows
      .filter((one) => one.kind === kind)
      .flatMap((one) => attemptsOf(context.stage, one));
    context.check(
      `${kind} (${attempts.length})`,
      attempts.length > 0 ? await failuresOf(attempts) : "no attempt",
      [],
    );
  }
}

const deployment: CiliumDrill = {
  name: "deployment",
  description: "the agents start with the rendered values, and accept the rendered objects",
  run: deploy,
};

const lanAddress: CiliumDrill = {
  name: "lan",
  description: "only the LAN reaches the HTTP port of an application without a domain",
  run: async (context) => {
    const flows = await lanAddressFlows(context);
    const first = flows.slice(0, 1).flatMap((one) => attemptsOf(context.stage, one));
    await context.eventually("the agent has the Service", [], () => failuresOf(first), 60);
    await tryFlows(context, flows);
  },
};

const certificates = (released?: Example): CiliumDrill => ({
  name: "certificates",
  description: "cert-manager gets a certificate for each listener of the Gateway",
  run: async (context) => {
    const { stage } = context;
    await (released
      ? updateNameServers(context, released)
      : rollOutNameServers(context, stage.example));
    if (stage.example.name === "one-vm") await forwardLate(context);
    await applyIssuers(stage);
    await context.step("waiting for the orders", () => certificatesAreIssued(context));
    await agentsSettle(context);
  },
});

const flows: CiliumDrill = {
  name: "flows",
  description: "each component reaches what it needs",
  run: async (context) => {
    const { stage } = context;
    const unused = stage.flows.filter(
      (one) => one.kind === builtIn && attemptsOf(stage, one).length === 0,
    );
    context.check(
      "flows without a pod",
      unused.map(({ from, to }) => `${String(from)} → ${String(to)}`),
      [],
    );
    await counted("clear");
    await tryFlows(context, stage.flows);
    context.check("packets between the sites outside KubeSpan", await counted("clear"), 0);
    if (stage.example.settings.gateway.address === undefined) return;
    const leases = await stage.client.list("coordination.k8s.io/v1", "Lease");
    const holder = announcingNode(leases as readonly Lease[]);
    context.check(
      "'hybrid verify' finds the announcing node",
      stage.nodes.some(({ nodeName }) => nodeName === holder),
      true,
    );
  },
};

const denials: CiliumDrill = {
  name: "denials",
  description: "each kind of policy denies what it must",
  run: async (context) => {
    await Promise.all(denialsOf(context.stage.example).map((one) => tryFlows(context, [one])));
    await metadataIsDenied(context);
  },
};

const model: CiliumDrill = {
  name: "model",
  description: "the model of the unit tests has the verdicts of the agents",
  run: async (context) => {
    const attempts = modelledAttempts(context.stage);
    const { length } = attempts.filter(({ expected }) => expected.test("open"));
    await context.step(
      `trying ${attempts.length} connections, of which the model allows ${length}`,
      async () => {
        context.check("other verdicts", await failuresOf(attempts), []);
      },
    );
    await agentsSettle(context);
  },
};

/** @param released the same example in 0.3.0, whose name servers are updated */
export const drillsFor = (example: Example, released?: Example): readonly CiliumDrill[] => [
  deployment,
  ...(example.name === "one-vm" ? [lanAddress] : []),
  certificates(released),
  flows,
  denials,
  model,
];
