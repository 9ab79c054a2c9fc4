import { type Json, numberAt, objectsAt, textAt, valueAt } from "../../../../../base/json";
import {
  authority,
  clientSecret,
  namespace,
  serverSecret,
} from "../../../../../platform/features/hubble/certificates";
import {
  pageName,
  ports,
  relayName,
  servicePort,
} from "../../../../../platform/features/hubble/workloads";
import { referenceTo, uidOf } from "../../../../../lab/kubernetes/apiObject";
import { selfSigned } from "../../../../../simulation/certificates";
import { agentsSettle, type Context, deploy } from "../../../grounds/cilium/deployment";
import { type Example, ofKind } from "../../../grounds/cilium/example";
import type { Flow } from "../../../grounds/cilium/flow";
import type { Node } from "../../../grounds/cilium/nodes";
import { attemptsOf, failuresOf } from "../../../grounds/cilium/probes";
import type { CiliumStage } from "../../../grounds/cilium/stage";
import { stranger } from "../../../grounds/daemons/mesh/network";
import type { Drill } from "../../../harness/drill";
import {
  agentPort,
  answerOfAgent,
  type KeyPair,
  keyPairIn,
  renew,
  serialOf,
  servedSerial,
} from "./certificates";
import { applyHubble, awaitRelay, reconnectSeconds, replaceAgent, updateAgents } from "./changes";
import { compareWithChart } from "./chart";
import { documentedCommand, hubble, listenOnLaptop, observe, podOf } from "./client";
import { programWithHubble } from "./programs";
import { application, hubbleObjects } from "./stack";

type CiliumDrill = Drill<CiliumStage>;

const from = new RegExp(`^${application}/`);
const isDropped = /^timeout$/;
const allowed: Flow = { kind: "the internet", from, to: stranger.address, port: 443 };
const denied: Flow = {
  kind: "the router",
  from,
  to: "192.168.1.1",
  port: 9000,
  expected: isDropped,
};

const failures = (stage: CiliumStage, ...flows: readonly Flow[]): Promise<readonly string[]> =>
  failuresOf(flows.flatMap((flow) => attemptsOf(stage, flow)));

/** As `eventually`, but the drill continues after a failure. */
const soon = (context: Context, what: string, expected: unknown, look: () => unknown) =>
  context.eventually(what, expected, look, reconnectSeconds).catch(() => undefined);

/** The application connects on each node. The relay must show both verdicts of these new connections. */
async function flowsAreSeen(context: Context, nodes = context.stage.nodes): Promise<void> {
  const { stage } = context;
  const filters = [`--since=${new Date().toISOString()}`, `--from-namespace=${application}`];
  const look = async (): Promise<readonly string[]> => {
    const problems = await failures(stage, allowed, denied);
    const seen = (await observe(stage, ...filters, "--protocol=tcp")).map(({ flow }) => {
      const node = textAt(flow, "node_name").replace(/.*\//, "");
      return `${node} ${textAt(flow, "verdict")} ${numberAt(flow, "l4", "TCP", "destination_port")}`;
    });
    return [...problems, ...new Set(seen)].toSorted();
  };
  const expected = nodes.flatMap(({ nodeName }) => [
    `${nodeName} DROPPED ${denied.port}`,
    `${nodeName} FORWARDED ${allowed.port}`,
  ]);
  await soon(context, "flows by node", expected.toSorted(), look);
}

/** Each agent gives this answer to a client. */
async function agentsAnswer(
  context: Context,
  client: string,
  keyPair: KeyPair | undefined,
  answer: "accepted" | "refused",
): Promise<void> {
  const { nodes } = context.stage;
  const { certificatePem } = await keyPairIn(context.stage, authority);
  const answers = await Promise.all(
    nodes.map((node) => answerOfAgent(node, certificatePem, keyPair)),
  );
  context.check(
    `${client} is ${answer}`,
    answers,
    nodes.map(() => answer),
  );
}

async function agentsLoadTheirSecret(context: Context): Promise<void> {
  const { nodes } = context.stage;
  const serial = serialOf((await keyPairIn(context.stage, serverSecret)).certificatePem);
  await soon(
    context,
    "each agent presents the new certificate",
    nodes.map(() => serial),
    () => Promise.all(nodes.map(servedSerial)),
  );
}

const chart: CiliumDrill = {
  name: "chart",
  description: "the relay and the page have the flags, images and rights of the pinned chart",
  run: compareWithChart,
};

const newCluster: CiliumDrill = {
  name: "new cluster",
  description:
    "the agents start before their certificate exists, and the relay reaches all of them",
  run: async (context) => {
    const { stage } = context;
    stage.kubelet.programFor = programWithHubble;
    await deploy(context);
    await context.step("applying Hubble", () => applyHubble(context));
    listenOnLaptop(stage);
    await flowsAreSeen(context);
    const laptop = stage.world.visitor;
    const dropped = await hubble(laptop, ...documentedCommand("hubble observe").slice(1));
    context.check(
      "pods whose dropped connection the manual's command does not show",
      stage
        .podsOf(from)
        .map(({ object }) => object.metadata.name)
        .filter((name) => !new RegExp(`/${name}:.*:${denied.port} .*DROPPED`).test(dropped)),
      [],
    );
    const listed = await hubble(laptop, ...documentedCommand("hubble list").slice(1));
    context.check(
      "connected nodes that keep 4,095 flows",
      listed.match(/ Connected .*\/4095 /g)?.length ?? listed,
      stage.nodes.length,
    );
  },
};

const access: CiliumDrill = {
  name: "access",
  description: "only the page reaches the relay, and only the relay's certificate opens an agent",
  run: async (context) => {
    const { stage } = context;
    const backend = objectsAt(podOf(stage, pageName).object, "spec", "containers")
      .flatMap((container) => objectsAt(container, "env"))
      .find(({ name }) => name === "FLOWS_API_ADDR");
    const server = `--server=${textAt(backend, "value")}`;
    const status = await hubble(podOf(stage, pageName).sandbox, "status", server, "--output=json");
    context.check(
      "nodes that the page gets at its address of the relay",
      numberAt(JSON.parse(status) as Json, "num_connected_nodes"),
      stage.nodes.length,
    );
    const relay = podOf(stage, relayName);
    // No policy limits the egress of cert-manager.
    const toRelay = { kind: "relay", from: /^cert-manager\//, expected: isDropped };
    context.check(
      "another pod does not reach the relay",
      await failures(
        stage,
        { ...toRelay, to: `${relayName}.${namespace}`, port: servicePort },
        { ...toRelay, to: relay.address, port: ports.relay },
      ),
      [],
    );
    const fromNodes = attemptsOf(stage, {
      kind: "relay",
      from: "nodes",
      to: relay.address,
      port: ports.relay,
    });
    context.check(
      "only its own node reaches the relay",
      await failuresOf(
        fromNodes.map((attempt) =>
          attempt.client.name === relay.node.name ? attempt : { ...attempt, expected: isDropped },
        ),
      ),
      [],
    );
    const fromInternet = stage.nodes
      .filter(({ site }) => site === "vps")
      .map(({ address }): Flow => ({
        kind: "agent",
        from: "visitor",
        to: address,
        port: agentPort,
        expected: isDropped,
      }));
    context.check(
      "the firewall closes the agents' port",
      await failures(stage, ...fromInternet),
      [],
    );
    const foreign = await selfSigned({ subject: "CN=*.hubble-relay.cilium.io" });
    await agentsAnswer(
      context,
      "the relay's certificate",
      await keyPairIn(stage, clientSecret),
      "accepted",
    );
    await agentsAnswer(context, "a client without a certificate", undefined, "refused");
    await agentsAnswer(context, "a certificate of another authority", foreign, "refused");
    await agentsAnswer(
      context,
      "the agents' own certificate",
      await keyPairIn(stage, serverSecret),
      "refused",
    );
  },
};

const renewal: CiliumDrill = {
  name: "renewal",
  description: "agents and relay load renewed certificates without a restart",
  run: async (context) => {
    const { stage } = context;
    const former = await keyPairIn(stage, clientSecret);
    await context.step("renewing the authority and the agents' certificate", async () => {
      for (const name of [authority, serverSecret]) await renew(context, name);
      await agentsLoadTheirSecret(context);
      await agentsAnswer(context, "the relay's certificate from before", former, "accepted");
      await flowsAreSeen(context);
    });
    // Only with another key can the next drill tell whether the relay has loaded its new files.
    await context.step("replacing the authority's key", async () => {
      const { privateKeyPem } = await keyPairIn(stage, authority);
      const secret = { apiVersion: "v1", kind: "Secret", namespace, name: authority };
      await stage.client.delete(secret, { isForced: true });
      await context.eventually(
        "the authority has a new key",
        true,
        async () =>
          ![privateKeyPem, ""].includes((await keyPairIn(stage, authority)).privateKeyPem),
      );
      for (const name of [serverSecret, clientSecret]) await renew(context, name);
      await agentsLoadTheirSecret(context);
      await agentsAnswer(context, "the relay's certificate from before", former, "refused");
    });
  },
};

const restarts: CiliumDrill = {
  name: "restarts",
  description: "flows return after a restart of an agent or of the relay",
  run: async (context) => {
    const { stage } = context;
    const { node, object } = podOf(stage, relayName);
    await context.step("restarting the agent that tells the relay of the others", async () => {
      const others: readonly Node[] = stage.nodes.filter(({ name }) => name !== node.name);
      await replaceAgent(context, stage.example, node, () => flowsAreSeen(context, others));
      await agentsSettle(context);
      await flowsAreSeen(context);
    });
    await context.step("restarting the relay", async () => {
      const since = `--since=${new Date().toISOString()}`;
      await failures(stage, denied);
      await stage.client.delete(referenceTo(object));
      await context.eventually("the former pod has ended", false, () =>
        stage.kubelet.pods.has(uidOf(object)),
      );
      await awaitRelay(context);
      await soon(context, "pods with a dropped flow from before", stage.nodes.length, async () => {
        const flows = await observe(stage, since, `--to-port=${denied.port}`);
        return new Set(flows.map(({ flow }) => textAt(flow, "source", "pod_name"))).size;
      });
      await flowsAreSeen(context);
    });
  },
};

const agentSet = (example: Example): Json | undefined =>
  ofKind(example, "DaemonSet").find(({ metadata }) => metadata.name === "cilium")?.["spec"];

const switching = (without: Example): CiliumDrill => ({
  name: "switching",
  description:
    "without Hubble, its port is closed and policies still apply; it can be switched on again",
  run: async (context) => {
    const { stage } = context;
    const [on, off] = [agentSet(stage.example), agentSet(without)];
    context.check(
      "the agents' pods change, one at a time",
      [
        JSON.stringify(valueAt(on, "template")) !== JSON.stringify(valueAt(off, "template")),
        ...[on, off].map((spec) =>
          valueAt(spec, "updateStrategy", "rollingUpdate", "maxUnavailable"),
        ),
      ],
      [true, 1, 1],
    );
    context.check("objects of Hubble in a stack without it", hubbleObjects(without), []);
    await context.step("switching Hubble off", async () => {
      await updateAgents(context, without);
      for (const object of hubbleObjects(stage.example).toReversed())
        await stage.client.delete(referenceTo(object), { isForced: true });
      const namesOf = async (kind: string): Promise<readonly string[]> =>
        (await stage.client.list("v1", kind, { namespace }))
          .map(({ metadata }) => metadata.name)
          .filter((name) => name.startsWith("hubble"))
          .toSorted();
      await soon(context, "pods of Hubble", [], () => namesOf("Pod"));
      context.check("Secrets that stay", await namesOf("Secret"), [
        authority,
        clientSecret,
        serverSecret,
      ]);
      const toAgents: Flow = {
        kind: "agent",
        from: "nodes",
        to: "nodes",
        port: agentPort,
        expected: /^closed$/,
      };
      context.check("no agent listens", await failures(stage, toAgents), []);
      context.check("the application's policy applies", await failures(stage, allowed, denied), []);
    });
    await context.step("switching Hubble on", async () => {
      await updateAgents(context, stage.example);
      await applyHubble(context);
      await flowsAreSeen(context);
    });
  },
});

/** @param without the stage's example without Hubble */
export const hubbleDrills = (without: Example): readonly CiliumDrill[] => [
  chart,
  newCluster,
  access,
  renewal,
  restarts,
  switching(without),
];
