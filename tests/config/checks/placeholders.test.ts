import { judgeFindings } from "../../../config/checks/common/judgeFindings";
import { placeholderProblems } from "../../../config/checks/input/placeholders";
import { settingsSchema } from "../../../platform/settings/schema";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { merged, settingsInput } from "../../support/settings";

const own: unknown = JSON.parse(
  JSON.stringify(settingsInput({ network: { adminCidrs: ["5.78.0.1/32"] } })).replaceAll(
    /example\.(org|net)/g,
    "my-example.org",
  ),
);

function found(overrides: object, goesOn = false): readonly string[] {
  const settings = settingsSchema.parse(merged(own, overrides));
  return judgeFindings(placeholderProblems(settings), { goesOn }).map(
    ({ path, isWarning }) => `${isWarning ? "warning" : "error"} ${path}`,
  );
}

const admins = (...adminCidrs: readonly string[]): object => ({ network: { adminCidrs } });
const email = { certificates: { email: "ops@Example.COM" } };

it("a stack with addresses and domains of its own has no placeholders", () => {
  const apps = [{ use: "website", hostname: "example.org.uk", env: { SAMPLE: "example.org" } }];
  expect(found({ apps })).toEqual([]);
});

it.each(["192.0.2.0/24", "198.51.100.7/32", "203.0.113.7/32", "2001:db8:7::/64"])(
  "a deployment refuses the admin network %s",
  (cidr) => {
    expect(found(admins("5.78.0.1/32", cidr))).toEqual(["error network.adminCidrs[1]"]);
  },
);

it("a deployment refuses an example domain where it cannot work, and warns once of the others", () => {
  const appBackups = { bucket: "backups", endpoint: "https://s3.example.net/" };
  const apps = [{ use: "website", hostname: ["a.example.org", "b.example.org"] }];
  expect(found({ ...email, appBackups, apps })).toEqual([
    "error certificates.email",
    "error appBackups.endpoint",
    "warning apps[0].hostname[0]",
  ]);
});

it("names the section of a feature as the stack file does", () => {
  const telemetry = { endpoint: "https://otel.example.org:4318" };
  const { settings = {} } = validate({ ...(own as object), telemetry }, features);
  expect(placeholderProblems(settings).map(({ path }) => path)).toEqual(["telemetry.endpoint"]);
});

it("a repair gets warnings", () => {
  expect(found({ ...email, ...admins("203.0.113.7/32", "5.78.0.1/32") }, true)).toEqual([
    "warning network.adminCidrs[0]",
    "warning certificates.email",
  ]);
});

it("also a repair refuses to close the firewall to every administrator", () => {
  expect(found(admins("203.0.113.7/32", "2a01:4f8::/64"), true)).toEqual([
    "error network.adminCidrs[0]",
  ]);
});
