import { checkPolicyConfigFiles } from "../../../cli/commands/preview/policyConfigFile";

it.each([[["--policy-pack-config", "README.md"]], [["--policy-pack-config=README.md"]]])(
  "names the file of %j, which is not JSON",
  (options) => {
    expect(() => {
      checkPolicyConfigFiles(["--diff", "--policy-pack-config", "package.json", ...options]);
    }).toThrow(/^README\.md: expected JSON/);
  },
);
