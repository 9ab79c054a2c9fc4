import { objectsAt, textAt } from "../../base/json";
import { skipAnnotation } from "../../platform/backups/model/skipPatterns";
import { previewRecordedWith } from "../support/recordedState";

it("backs up a deployed share after an update, also for applications in TypeScript, and says when", async () => {
  const apps = [
    {
      name: "files",
      image: "ghcr.io/me/files:1.0.0",
      user: 1_000,
      shared: { "/srv": "documents" },
    },
    { use: "radarr", name: "films", login: false, shared: { "/media": "films" } },
  ];
  const { code, stdout, stderr, steps } = await previewRecordedWith("09aa349a-machine", {
    "custom/index.ts": `export default async ({ createApp }) => {
      await new Promise((resolve) => setTimeout(resolve, 100));
      for (const app of ${JSON.stringify(apps)}) createApp(app);
    };`,
  });
  expect(code === 0 ? "" : `${stdout}${stderr}`).toBe("");
  expect(stdout).toMatch(/share sharedStorage: its first upload begins at the next \d\d:\d\d UTC/);
  const created = steps.filter(({ op }) => op === "create");
  const claim = created.find(({ urn }) => /Exports\$.*:PersistentVolumeClaim::/.test(urn));
  const skips = textAt(claim?.new?.inputs, "metadata", "annotations", skipAnnotation).split("\n");
  expect([skips.includes("/films"), skips.includes("/documents")]).toEqual([true, false]);
  const server = created.find(({ urn }) => urn.endsWith("-app-files-server"));
  const [first] = objectsAt(server?.new?.inputs, "spec", "template", "spec", "initContainers");
  expect(textAt(first, "name")).toMatch(/^check-shared-/);
});
