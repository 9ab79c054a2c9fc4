import { checksWithoutCapacity } from "../../../config/checks";
import { validate } from "../../../config/validate";
import { features } from "../../../features";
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

// Release 0.3.0 accepts this stack from 7,372 MiB.
it.each([
  [7_371, 1, 0],
  [7_372, 0, 1],
  [7_435, 0, 1],
  [7_436, 0, 0],
])("a full VM of %i MiB has %i errors and %i warnings", (memoryMiB, errors, warned) => {
  const { problems, warnings } = validate(fullVm(memoryMiB), features);
  expect([problems.length, aboutMemory(warnings)]).toEqual([errors, warned]);
});

it("a command that deploys nothing reads a stack file that fits no node", () => {
  expect(validate(fullVm(4_096), features, checksWithoutCapacity).problems).toEqual([]);
});
