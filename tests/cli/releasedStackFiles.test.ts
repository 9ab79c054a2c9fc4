import { writeFileSync } from "node:fs";
import path from "node:path";
import { parseDocument } from "yaml";
import { recordedReleases, recordedText, releasesWith } from "../support/recordedState";
import { closeFakeNodes, controlPlane, FakeNodes } from "./maintenance/fakeNodes";

/* The commands meet a fake cluster. Vendors and buckets do not respond. */

const silent = "https://127.0.0.1:1/";
const fault = "expected no TXT record for site.example.com";

const released = (release: string): string =>
  recordedText(release, "Pulumi.prod.yaml")
    .replaceAll(/(?<=endpoint: '?)https:[^\s']+/g, silent)
    .replaceAll(/\b(\w+-vps-cp-0|home-0)\b/g, controlPlane.name)
    .replaceAll("192.168.", "127.168.");

/** Releases before 0.6.0 accepted a TXT record beside the CNAME of a route. */
function withRecord(text: string): string {
  const file = parseDocument(text);
  const records = [{ name: "site", type: "TXT", values: ["proof"] }];
  file.setIn(["config", "hybrid:dns", "target"], "router.example.net");
  file.addIn(["config", "hybrid:dns", "zones"], { name: "example.com", records });
  file.setIn(["config", "hybrid:inference", "hostname"], "site.example.com");
  file.addIn(["config", "hybrid:gateway", "hostnames"], "site.example.com");
  return file.toString();
}

/** A file that passes with the record also passes without it. */
const files = releasesWith("Pulumi.prod.yaml").map((release) =>
  recordedReleases.includes(release)
    ? [`${release} with the TXT record`, withRecord(released(release))]
    : [release, released(release)],
);
const faulty = withRecord(released("b0135dea"));

let fake: FakeNodes;

beforeAll(async () => {
  fake = await FakeNodes.start();
});

afterAll(closeFakeNodes);

function hybrid(line: string, stackFile: string): ReturnType<FakeNodes["hybrid"]> {
  writeFileSync(path.join(fake.directory, "Pulumi.main.yaml"), stackFile);
  const env = {
    HCLOUD_ENDPOINT: silent,
    PULUMI_BACKEND_URL: `file://${fake.directory}`,
    PULUMI_CONFIG_PASSPHRASE: "recorded",
  };
  return fake.hybrid(line, { env, pauseSeconds: 600 });
}

describe.each(files)("the stack file of %s", (_, text) => {
  it.each([
    ["status", /^Cluster \w+: /m],
    ["backup", /of \d+ backed up/],
    ["restore", /No loss is confirmed/],
    ["destroy --skip-backup", /127.0.0.1:1 does not respond|the name of the cluster/],
  ])("is accepted by 'hybrid %s'", async (line, reached) => {
    const { output } = await hybrid(line, text);
    expect(output).not.toMatch(/Pulumi\.main\.yaml has \d+ problem/);
    expect(output).toMatch(reached);
  });
});

describe("a finding of a check", () => {
  it("stops 'hybrid up', which prints its exemption", async () => {
    const { code, stderr } = await hybrid("up --yes", faulty);
    expect(stderr).toContain(fault);
    expect(stderr).toContain('- { rule: "cnames-stand-alone", resource: "TXT record');
    expect([code, fake.actions]).toEqual([2, []]);
  });

  it.each(["status", "backup", "doctor --only pins", "upgrade", "app purge gone", "recover"])(
    "is named by 'hybrid %s', which goes on",
    async (line) => {
      const { output } = await hybrid(line, faulty);
      expect(output).toMatch(RegExp(`warning: \\S+ ${fault}`));
      expect(output).not.toMatch(/Pulumi\.main\.yaml has \d+ problem/);
    },
  );

  it.each([
    "app copy wiki . /data",
    "app backup wiki",
    "app logs wiki",
    "app restore wiki",
    "credentials",
    "map",
    "render",
    "secret list",
    "state backup",
  ])("does not stop 'hybrid %s'", async (line) => {
    const { output } = await hybrid(line, faulty);
    expect(output).not.toMatch(/Pulumi\.main\.yaml has \d+ problem|unknown (command|option)/);
  });
});
