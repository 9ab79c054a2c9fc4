import { summaryOf, type Verdict } from "../../cli/commands/preview/summary";
import { type PreviewEvents, readEvents } from "../../cli/deploy/preview/events";

const sections = {
  apps: [
    {
      name: "wiki",
      env: { NAME: "wiki", PORT: "25/tcp", KEY: "of-env", MODE: "memory" },
      files: { "/a": "one\nof-file\n" },
    },
  ],
  helmValues: { reloader: { image: { tag: "of-helm" } } },
};

const finding = (text: string, isMandatory = false) => ({
  policy: "a-rule",
  isMandatory,
  message: `Its description.\n${text}`,
});

const summary = (events: Partial<PreviewEvents>, more: Partial<Verdict> = {}): string =>
  summaryOf({
    stack: "main",
    isLive: true,
    isAccepted: true,
    sections,
    hasEncrypted: false,
    events: { ...readEvents(""), unchangedCount: 1, ...events },
    ...more,
  });

describe("the summary of a preview", () => {
  it("has each violation with its setting, and each advisory", () => {
    const offer = 'To allow it, write in the stack file: hybrid:policy: {"openPorts":["25/tcp"]}';
    const text = summary(
      { findings: [finding("wiki: is old"), finding(`port: is open\n${offer}`, true)] },
      { isAccepted: false },
    );
    expect(text).toMatch(
      /^## Stack `main`: refused\n\n### Violations\n\n +a-rule: Its description.\n +port: is open/,
    );
    expect(text).toContain(offer);
    expect(text).toMatch(/### Advisories\n\n +a-rule: Its description.\n +wiki: is old\n/);
  });

  it("has the reason of a guard's refusal only against a base, without a variable's value", () => {
    const events = { errors: ["hybrid:apps[0].site: has data of-env"], isRefusedByGuard: true };
    const compared = { opening: ["Monthly cost: unknown."], notCompared: [] };
    expect(summary(events, { isAccepted: false, isLive: false, compared })).toMatch(
      /^.*refused\n\nMonthly cost: unknown\.\n\n### Refused by a guard\n\n.*has data \[hidden]\n$/,
    );
    expect(summary(events, { isAccepted: false })).not.toContain("has data");
  });

  it("has a fix of several violations once, and each of their settings", () => {
    const offer = (port: number): string =>
      `To allow it, write in the stack file: hybrid:policy: {"openPorts":["${port}/tcp"]}`;
    const findings = [1, 2, 2].map((port, index) =>
      finding(`rule ${index}: is open. Fix: close it\n${offer(port)}`, true),
    );
    const [, violations = ""] = summary({ findings }).split("\n\n### ");
    expect(violations.split(/\n\s*/).slice(2)).toEqual([
      ...[0, 1, 2].map((index) => `rule ${index}: is open.`),
      "Fix: close it",
      offer(1),
      offer(2),
    ]);
  });

  it("names another pack and its resource, and hides each value that it quotes", () => {
    const foreign = { pack: "own", resource: "own:index:Disk mail" };
    const message = 'Not "of-a".\nhas "of-b". Fix: drop "of-c" or hybrid:policy: {"a":"of-d"}';
    const findings = [{ policy: "monthly-cost-is-shown", isMandatory: true, message, foreign }];
    const text = summary({ findings });
    expect(text).toMatch(
      /### Violations\n\n +monthly-cost-is-shown \(pack own\): .*\n +own:index:Disk mail: has \[hidden]/,
    );
    expect(text).not.toMatch(/of-|### Cost/);
  });

  it("keeps users' text in its code block", () => {
    const text = summary({ findings: [finding("```\n/merge\r# x\n\n@all <img>\u202e")] });
    expect(text.split(/[\r\n]/).filter((line) => /^(?! {4})./.test(line))).toEqual([
      "## Stack `main`: accepted",
      "### Advisories",
      "### Plan",
    ]);
  });

  it.each([
    { findings: [finding('x: has of-env, of-file, x:of-helm and {"key":"of-env"}')] },
    { warnings: ['a provider rejects {"key":"of-code"}'] },
    { warnings: ["hybrid:apps[0].env.KEY: expected a secret, got of-e…"] },
    { errors: ["  hybrid:apps[0].env.KEY: is wrong\nError: of-code"] },
  ])("shows no value of %j", (events) => {
    expect(summary(events)).not.toContain("of-");
    expect(summary(events)).toMatch(/"key":|hybrid:apps\[0\]\.env\.KEY/);
  });

  it("keeps a misspelt site, and our own words", () => {
    const text = 'web: site "hmoe" has no memory, expected "home". Fix: check its memory limits';
    expect(summary({ findings: [finding(text)] })).toContain(text);
    expect(summary({ warnings: [text] })).toContain(text);
  });

  it("hides a word of env where it is a value, and in another program's text", () => {
    const events = { findings: [finding('MODE is "memory"')], warnings: ["bad mode memory"] };
    expect(summary(events)).not.toContain("memory");
  });

  it("hides each quoted value if a setting is encrypted", () => {
    const events = { findings: [finding('x: has tag "decrypted"')] };
    expect(summary(events, { hasEncrypted: true })).toContain("x: has tag [hidden]");
  });

  it("lists the owner's resources by type and name", () => {
    const log = [
      ["create", "hcloud:index/server:Server", "mail"],
      ["update", "kubernetes:apps/v1:Deployment", "web"],
    ].map(([op, type, name]) => {
      const metadata = { op, type, urn: `urn:pulumi:main::hybrid::${type}::${name}` };
      return JSON.stringify({ resourcePreEvent: { metadata } });
    });
    expect(summary(readEvents(log.join("\n")))).toContain(
      "the plan\n      +  hcloud:index/server:Server  mail\n      ~  kubernetes:apps/v1:Deployment  web\n",
    );
  });

  it("lists a resource below one of our components", () => {
    const urn = "urn:pulumi:main::hybrid::hybrid:secrets:Vault$own:index:Disk::mail";
    const metadata = { op: "create", type: "own:index:Disk", urn };
    const events = readEvents(JSON.stringify({ resourcePreEvent: { metadata } }));
    expect(summary(events)).toContain("+  own:index:Disk  mail");
  });

  it("reports no plan after a failure without a message", () => {
    expect(summary({}, { isAccepted: false })).toMatch(/refused\n\n### Errors\n\n.*log.*\n$/);
  });

  it("fits a comment, and keeps the violations", () => {
    const many = Array.from({ length: 5_000 }, () => finding("an advisory"));
    const text = summary({ findings: [...many, finding("the violation", true)] });
    expect(text.length).toBeLessThan(65_536);
    expect(text).toMatch(/the violation[^]*has the rest/);
  });
});
