import { parse } from "yaml";
import { ConfigError } from "../../../config/problems/configError";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { exampleInput } from "../../support/examples";

function fullVm(memoryMiB: number) {
  const input = exampleInput("one-vm");
  const people = [{ username: "alice", email: "a@example.org", groups: ["admins"] }];
  return {
    ...input,
    nodes: (input["nodes"] as readonly object[]).map((node) => ({ ...node, memoryMiB })),
    login: { hostname: "login.example.org", people },
    monitoring: { hostname: "g.example.org" },
    apps: [
      { use: "vaultwarden", hostname: "p.example.org", site: "home" },
      { use: "gitea", hostname: "git.example.org", site: "home" },
    ],
  };
}

const aboutMemory = (found: readonly { readonly message: string }[]): number =>
  found.filter(({ message }) => message.includes("memory requests")).length;

it.each([
  [7_435, 1],
  [7_436, 0],
])("a deployment to a full VM of %i MiB has %i errors", (memoryMiB, errors) => {
  const { problems, warnings } = validate(fullVm(memoryMiB), features);
  expect([problems.length, aboutMemory(problems), aboutMemory(warnings)]).toEqual([
    errors,
    errors,
    0,
  ]);
});

it("a shortage stops no repair", () => {
  const { problems, warnings } = validate(fullVm(4_096), features, { goesOn: true });
  expect([problems, aboutMemory(warnings)]).toEqual([[], 1]);
});

it("the printed exemption allows a shortage", () => {
  const { message } = new ConfigError(validate(fullVm(7_435), features).problems);
  const exemptions: unknown = parse(/- \{ rule: .*\}/.exec(message)?.[0] ?? "");
  expect(validate({ ...fullVm(7_435), policy: { exemptions } }, features).problems).toEqual([]);
});
