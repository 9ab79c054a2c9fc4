import {
  type AnalyzerInfo,
  AnalyzerStackConfigureRequest,
  type AnalyzerStackConfigureResponse,
  EnforcementLevel,
} from "@pulumi/pulumi/proto/analyzer_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { rulesConfiguration } from "../../policies/engine/stackConfiguration";
import { offerLine, policySettings } from "../../policies/engine/stackFileLine";
import { answer } from "./packCalls";
import { type PackProcess, startPack } from "./packProcess";

const section = (policy: unknown) => ({ "hybrid:policy": JSON.stringify(policy) });
const exemption = { resource: "node 'a'", reason: "replaced in March", expires: "2999-03-01" };

describe("the settings of the rules", () => {
  it.each([
    {
      of: "no configuration",
      config: {},
      expected: { "open-ports-are-allowlisted": { openPorts: [] } },
    },
    {
      of: "the network section",
      config: {
        "hybrid:network": JSON.stringify({
          adminCidrs: ["203.0.113.7/32"],
          kubernetesCidrs: ["198.51.100.9"],
          publishedPorts: [{ protocol: "tcp", port: 25, description: "SMTP" }],
        }),
      },
      expected: {
        "open-ports-are-allowlisted": {
          publicPorts: ["51820/udp", "53/udp", "53/tcp", "25/tcp"],
          adminCidrs: ["203.0.113.7/32"],
          kubernetesCidrs: ["198.51.100.9/32"],
          openPorts: [],
        },
      },
    },
    {
      of: "every key of the policy section",
      config: section({
        openPorts: ["22/tcp from 198.51.100.9/32"],
        serverTypes: ["cpx31"],
        locations: ["hil"],
        budget: { totalEuros: 200 },
        exemptions: [{ rule: "servers-are-as-agreed", ...exemption }],
        rules: {
          "images-are-pinned": "disabled",
          "hetzner-volumes-are-capped": { maximumVolumes: 5 },
        },
      }),
      expected: {
        "open-ports-are-allowlisted": { openPorts: ["22/tcp from 198.51.100.9/32"] },
        "servers-are-as-agreed": {
          serverTypes: ["cpx31"],
          locations: ["hil"],
          exemptions: [exemption],
        },
        "monthly-cost-is-within-budget": { budgetEuros: 200 },
        "images-are-pinned": { enforcementLevel: "disabled" },
        "hetzner-volumes-are-capped": { maximumVolumes: 5 },
      },
    },
    {
      of: "a section with errors, which the program reports",
      config: section({ openPorts: ["ssh"] }),
      expected: {},
    },
  ])("come from $of", ({ config, expected }) => {
    expect(rulesConfiguration(config)).toEqual(expected);
  });

  it("can be parsed from the line that a message suggests", () => {
    const settings = { budgetEuros: 171, vpsBudgetEuros: 171, homeEuros: 5 };
    const offer = offerLine(policySettings("monthly-cost-is-within-budget", settings));
    const line = offer.slice(offer.indexOf("hybrid:policy: "));

    expect(line).toBe(
      'hybrid:policy: {"budget":{"totalEuros":171,"vpsEuros":171},"rules":{"monthly-cost-is-within-budget":{"homeEuros":5}}}',
    );
    const json = line.slice("hybrid:policy: ".length);
    expect(rulesConfiguration({ "hybrid:policy": json })).toMatchObject({
      "monthly-cost-is-within-budget": settings,
    });
  });
});

describe("the running pack", () => {
  const config = section({ locations: ["ash"] });
  const expected = [
    ["open-ports-are-allowlisted", EnforcementLevel.MANDATORY, { openPorts: [] }],
    ["servers-are-as-agreed", EnforcementLevel.MANDATORY, { locations: ["ash"] }],
  ];

  async function initialSettings({ client }: PackProcess): Promise<unknown> {
    const info = await answer<AnalyzerInfo>((callback) =>
      client.getAnalyzerInfo(new Empty(), callback),
    );
    const found: unknown[][] = [];
    info.getInitialconfigMap().forEach((own, rule) => {
      found.push([rule, own.getEnforcementlevel(), own.getProperties()?.toJavaScript()]);
    });
    return found.sort();
  }

  it("gets the stack file from its process, as Pulumi's own language host starts it", async () => {
    const pack = await startPack(config);
    try {
      expect(await initialSettings(pack)).toEqual(expected);
    } finally {
      await pack.stop();
    }
  });

  it("gets the stack file from the engine otherwise", async () => {
    const pack = await startPack();
    try {
      const request = new AnalyzerStackConfigureRequest();
      for (const [key, value] of Object.entries(config)) request.getConfigMap().set(key, value);
      await answer<AnalyzerStackConfigureResponse>((callback) =>
        pack.client.configureStack(request, callback),
      );
      expect(await initialSettings(pack)).toEqual(expected);
    } finally {
      await pack.stop();
    }
  });
});

it("takes the refresh of API keys and the size of local disks from their own sections", () => {
  const config = {
    "hybrid:vault": JSON.stringify({ refresh: { apiKeySeconds: 300 } }),
    "hybrid:nodes": JSON.stringify([
      { localPathGiB: 100 },
      { localPathGiB: 80 },
      { localPathGiB: 0 },
    ]),
  };

  expect(rulesConfiguration(config)).toMatchObject({
    "external-secrets-are-refreshed-as-agreed": { apiKeySeconds: 300 },
    "claims-per-site-are-bounded": { nodeGib: 80 },
  });
});
