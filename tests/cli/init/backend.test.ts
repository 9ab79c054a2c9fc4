import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { formatSheet, parseSheet, restoreSteps } from "../../../cli/backups/sheet/sheet";
import { backendFilesRemote } from "../../../cli/backups/state/locks";
import { askBackend, Stacks } from "../../../cli/deploy/interview/backend";
import { Interview } from "../../../cli/deploy/interview/interview";
import { fakeContext, fakeMachine } from "../../support/runHybrid";
import { pageText } from "../../support/readme";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-backend-"));
writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\n");
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const page = pageText("docs/start/getting-started.md#deploy-your-cluster");
const documented = [...new Set(page.match(/s3:\/\/[^\s'`]+/g))];

async function loginError(url: string): Promise<unknown> {
  const machine = fakeMachine({ programs: { pulumi: () => ({ code: 1, stderr: "error: no" }) } });
  const stacks = new Stacks({ url, isCurrent: false }, fakeContext({ directory }, machine));
  return stacks.names().catch(String);
}

it("the manual's S3 backends need no variable for their region, which no pipeline passes", () => {
  expect(documented.map(backendFilesRemote)).toEqual([
    ':s3,provider=AWS,env_auth=true,region="eu-central-1":my-bucket',
    ':s3,provider=Other,env_auth=true,region="fsn1",endpoint="https://fsn1.your-objectstorage.com":my-bucket',
  ]);
});

describe.each(documented)("the backend %s", (backend) => {
  it("is accepted by 'hybrid init'", async () => {
    const { terminal, interruption } = fakeContext({ directory });
    const setting = { dialog: await terminal.dialog(), env: { HOME: directory }, interruption };
    const interview = new Interview({ ...setting, options: { backend } });
    expect((await askBackend(interview, directory)).url).toBe(backend);
  });

  it("is complete in the login of the sheet", () => {
    const keys = { remote: "/backups", identity: "identity", passphrase: "passphrase" };
    const sheet = parseSheet(formatSheet({ project: "hybrid", stack: "main", backend, ...keys }));
    expect(restoreSteps(sheet)).toContain(`pulumi login '${backend}'`);
  });

  it("is complete in the fix of a failed login", async () => {
    expect(await loginError(backend)).toContain(`pulumi login '${backend}'`);
  });
});

it("the fix of a failed login shows no parameter of another backend", async () => {
  expect(await loginError("postgres://host/state?password=secret")).toMatch(
    /pulumi login postgres:\/\/host\/state$/,
  );
});
