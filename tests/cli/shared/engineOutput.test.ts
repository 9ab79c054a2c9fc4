import {
  causeOf,
  changesOf,
  EngineSteps,
  findingsOf,
  warningsOf,
} from "../../../cli/stack/state/engineOutput";

const preview = `Previewing update (lab):

 +  hcloud:index:Server vps-0 create 
Policies:
    ❌ hybrid-cluster@v0.2.0 (local: policies)
        - [advisory] [severity: medium]  monthly-cost-is-shown  (pulumi:pulumi:Stack: hybrid-lab)
          Prints the monthly cost by item and site.
          monthly cost: 52.00 EUR a month
        - [advisory] [severity: low]  some-advice  (pulumi:pulumi:Stack: hybrid-lab)
          An advice.

          Its fix.

Resources:
    + 3 to create

`;

const steps = `Updating (lab):

 +  pulumi:pulumi:Stack hybrid-lab creating (0s) 
@ updating.....
 +  hybrid:cluster:TalosNode vps-0 creating (0s) 
 +  hcloud:index:Server vps-0 creating (0s) 
 ~  kubernetes:apps/v1:Deployment created updating (0s) [diff: ~spec]
 +  hcloud:index:Firewall lab creating (0s) 
 +  hcloud:index:Firewall lab created (0.18s) 
`;

const failure = ` +  hcloud:index:Server vps-0 **creating failed** error: no capacity
Diagnostics:
  hcloud:index:Server (vps-0):
    error: no capacity

  pulumi:pulumi:Stack (hybrid-lab):
    vps-0: control planes ready, 0 s (bootstrap)

  kubernetes:apps/v1:Deployment (created):
    warning: slow

Outputs:
    name: "lab"

Resources:
    + 1 created
    ~ 1 updated
    2 changes. 40 unchanged

Duration: 54s
`;

function statusAfter(output: string): string {
  const engine = new EngineSteps();
  // The output arrives in pieces that end anywhere.
  for (const piece of output.match(/[^]{1,7}/g) ?? []) engine.read(piece);
  return engine.status;
}

it.each([
  [preview, "waiting for the preview"],
  [preview + steps, "1 done, waiting for Server vps-0 and 1 more"],
  [preview + steps + failure, "1 done, waiting for Deployment created"],
  [`${steps}^C received; cancelling.\n`, "stopping, waiting for Server vps-0 and 1 more"],
])("reports the resources that the engine waits for: %#", (output, status) => {
  expect(statusAfter(output)).toBe(status);
});

it("reports the errors and warnings of the failed update, without its preview and outputs", () => {
  expect(causeOf(preview + steps + failure)).toBe(
    "hcloud:index:Server (vps-0):\n  error: no capacity\n\nkubernetes:apps/v1:Deployment (created):\n  warning: slow",
  );
});

it("reports the violations of a preview, without the cost report", () => {
  const advice = "[advisory] [severity: low]  some-advice  (pulumi:pulumi:Stack: hybrid-lab)";
  expect(findingsOf(preview)).toBe(`${advice}\n  An advice.\n\n  Its fix.`);
  expect(warningsOf(preview + failure + failure)).toEqual([advice, "warning: slow"]);
});

it("names another pack, whose rule can have the name of our cost report", () => {
  const advice = "[advisory]  monthly-cost-is-shown  (hcloud:index:Server: vps-0)";
  const ofOther = `    ⚠️ own@v1.0.0\n        - ${advice}\n          Mine.\n`;
  const output = preview.replace("Policies:\n", `$&${ofOther}`);
  expect(findingsOf(output)).toBe(`${advice}  (pack own)\n  Mine.\n\n${findingsOf(preview)}`);
  expect(warningsOf(output)).toEqual([`${advice}  (pack own)`, ...warningsOf(preview)]);
});

it.each([
  [
    "Updating (lab):\nerror: the stack is locked\n  by bob\n",
    "error: the stack is locked\n  by bob",
  ],
  ["fatal: out of memory\n", "fatal: out of memory"],
])("reports the engine's own error, or the end of its output: %#", (output, cause) => {
  expect(causeOf(output)).toBe(cause);
});

it("counts the changes of the last run", () => {
  expect(changesOf(preview + steps + failure)).toBe("1 created, 1 updated, 40 unchanged");
});

const wait = "home-0: waiting for Talos at 10.0.0.5: nothing answers";

it("passes on each reason of a hook's wait once, and that of a gate only if it lasts", () => {
  const gate = (seconds: number): string =>
    `home-0: waiting for control planes, ${seconds} s: no etcd`;
  const said: string[] = [];
  const engine = new EngineSteps((text) => said.push(text));
  for (const text of [wait, wait, gate(10), gate(50), gate(60), "home-0: control planes ready"])
    engine.read(` +  pulumi:pulumi:Stack hybrid-lab creating (31s) ${text}\n`);
  engine.read(`Diagnostics:\n  pulumi:pulumi:Stack (hybrid-lab):\n    ${wait} again\n`);
  expect(said).toEqual([wait, gate(50)]);
});

it("reports an explained failure once, with the other errors and without warnings", () => {
  const hint = "home-0 (10.0.0.5): its Talos API has not started. Fix: open its console";
  // As the Talos plugin words it.
  const error =
    'rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 10.0.0.5:50000: connect: connection refused"';
  const output = `Updating (lab):
Diagnostics:
  pulumi:pulumi:Stack (hybrid-lab):
    warning: no backups
    error: update failed

    ${wait}
    ${hint}

  talos:machine:ConfigurationApply (home-0):
    error: [ERROR] ${error}: Error applying configuration
    error: Error applying configuration: ${error}

  hcloud:index:Server (vps-0):
    error: 1 error occurred:
      * no capacity
    warning: slow
`;
  expect(causeOf(output).split("\n\n")).toEqual([
    `talos:machine:ConfigurationApply (home-0):\n  error: ${error}`,
    "hcloud:index:Server (vps-0):\n  error: 1 error occurred:\n    * no capacity",
    hint,
  ]);
});
