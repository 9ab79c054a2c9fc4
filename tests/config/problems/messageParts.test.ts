import { ConfigError } from "../../../config/problems/configError";
import { hideEncrypted } from "../../../platform/stackFile/encryptedSettings";
import { noteDecrypted, withoutDecrypted } from "../../../config/problems/decrypted";
import { withReferences } from "../../../config/problems/references";
import { formatValue } from "../../../config/problems/problem";
import { parseStackFile } from "../../../platform/stackFile/stackText";
import { validate } from "../../../platform/settings/validate";
import { withoutSecrets } from "../../../policies/engine/secretValues";
import { exampleInput } from "../../support/examples";

it.each(["Quiet", "Quiet!".repeat(30)])("prints no encrypted setting: %#", (name) => {
  const file = parseStackFile("config:\n  hybrid:cluster: { name: { secure: x } }\n");
  hideEncrypted(file, () => JSON.stringify({ name }));
  const { problems } = validate({ ...exampleInput("one-vps"), cluster: { name } });
  const { message } = new ConfigError(problems, "main");
  expect(message).not.toMatch(/quiet/i);
  expect(message).toContain("pulumi config set --stack main --secret --path 'hybrid:cluster.name'");
  const finding = { subject: "web", actual: `has ${name}`, expected: "none" };
  expect(withoutSecrets(finding, "").actual).toBe("has [secret]");
});

it.each(['"<stack>', "<stack>".repeat(30)])("resolves no reference in a value: %#", (value) => {
  const text = (stack: string): string => `got ${formatValue(value)} in ${stack}, not "a"`;
  expect(withReferences(text("<stack>"), "<stack>", () => "main")).toBe(text("main"));
});

it("hides a piece of an encrypted setting, and keeps our own words", () => {
  noteDecrypted("apps[0].image", "app:latest");
  expect(withoutDecrypted(`not 'latest', got "latest"`)).toBe("not 'latest', got [secret]");
});
