import { execFileSync } from "node:child_process";
import path from "node:path";
import { passwordFlows } from "../authentik/flows";
import { loginFlow } from "../authentik/loginFlow";
import { loginSchema } from "../schema";

/* Real Python evaluates the policies of the login flow. */

function evaluate(condition: string, facts: object, section: object = {}): unknown {
  const { attrs } =
    [...loginFlow(loginSchema.parse(section)), ...passwordFlows(false)].find(
      ({ id }) => id === `condition ${condition}`,
    ) ?? {};
  const input = JSON.stringify({ ...attrs, ...facts });
  return JSON.parse(
    execFileSync("python3", [path.join(__dirname, "evaluate.py")], { input, encoding: "utf8" }),
  );
}

const roles = [
  { group: "ops", role: "edit" },
  { group: "readers", role: "view" },
  { group: "developers", role: "edit", apps: ["wiki"] },
];

it.each([
  ["admins", ["admins"], { auth_method: "password", auth_method_args: {} }, true],
  ["admins", ["ops"], {}, true],
  ["admins", ["users", "readers", "developers"], {}, false],
  ["admins", ["admins"], { auth_method_args: { mfa_devices: [1] } }, false],
  ["everyone", [], {}, true],
  ["everyone", [], { auth_method: "auth_webauthn_pwl" }, false],
  ["optional", ["admins"], {}, false],
  [undefined, ["admins"], {}, true],
  [undefined, ["authentik Admins"], {}, true],
  [undefined, ["users", "hybrid-deployment"], {}, false],
])(
  "with secondFactor %s, the groups %j and the flow %j, asks for a factor: %s",
  (secondFactor, groups, flow, runs) => {
    expect(
      evaluate("second-factor", { groups, flow }, { secondFactor, kubectl: { roles } }),
    ).toMatchObject({ runs });
  },
);

it("asks for the password and the factor after an error, and pauses nobody", () => {
  const results = loginFlow(loginSchema.parse({ secondFactor: "admins" })).flatMap(
    ({ attrs }) => attrs?.["failure_result"] ?? [],
  );
  expect(results).toEqual([false, true, true]);
});

it.each([
  [true, false],
  [false, true],
])("with a link that names a person (%s), stops before the new password: %s", (hasPerson, runs) => {
  expect(evaluate("no-link", { hasPerson })).toMatchObject({ runs });
});

it.each([
  [true, "To get a link by mail"],
  [false, "Ask your administrator"],
])("with a relay (%s), the first stage of the links' flow says %j", (hasRelay, advice) => {
  const entry = (name: string) => passwordFlows(hasRelay).find(({ id }) => id === name);
  expect(entry("no link")?.attrs?.["deny_message"]).toContain(advice);
  expect(entry("binding no-link")?.identifiers).toMatchObject({
    target: { value: "hybrid-set-password" },
    order: -1,
  });
});

const failures = (length: number, more: object = {}) =>
  Array.from({ length }, (_, index) => ({
    action: "login_failed",
    context__username: "alice",
    client_ip: `198.51.100.${index}`,
    age: 4,
    ...more,
  }));
const here = { client_ip: "192.0.2.1" };
const loginOf = (name: string) => ({ action: "login", user__username: name, ...here, age: 600 });

it.each([
  ["nine failures", false, failures(9)],
  ["ten failures from ten addresses", true, failures(10)],
  ["ten old failures", false, failures(10, { age: 6 })],
  ["ten failures of another person", false, failures(10, { context__username: "bob" })],
  ["failures elsewhere, at her usual address", false, [loginOf("alice"), ...failures(10)]],
  ["failures elsewhere, at another's address", true, [loginOf("bob"), ...failures(10)]],
  ["failures at her usual address", true, [loginOf("alice"), ...failures(10, here)]],
])("after %s, pauses the login: %s", (_, isPaused, events) => {
  expect(evaluate("pause", { events })).toMatchObject({ runs: isPaused });
  expect(evaluate("password", { events })).toEqual({ runs: true, hasPerson: !isPaused });
});
