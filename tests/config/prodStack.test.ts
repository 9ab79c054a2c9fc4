import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { validate } from "../../platform/settings/validate";
import { prodNodes, settings } from "../support/settings";

const text = readFileSync(join(__dirname, "../../Pulumi.prod.yaml"), "utf8");
const file = parse(text) as {
  config: Record<string, unknown>;
};
const sections = Object.fromEntries(
  Object.entries(file.config).map(([key, value]) => [key.replace(/^hybrid:/, ""), value]),
);

/** The servers of the fixtures hold the price of an older order, and those of the example are new. */
const newNodes = Object.values(prodNodes).map((node) => ({ ...node, orderedOn: undefined }));
// The fixtures accept any certificate, because each stub of Proxmox has its own.
const verified = { sites: { home: { proxmox: { insecure: false } } } };
const newSettings = { ...settings(verified), nodes: newNodes };

describe("Pulumi.prod.yaml", () => {
  test("is valid", () => {
    expect(validate(sections).problems).toEqual([]);
  });

  test("equals the settings of the test fixtures", () => {
    expect(validate(sections).settings).toEqual(newSettings);
  });

  test("has the five nodes of the test fixtures", () => {
    expect(validate(sections).settings?.nodes).toEqual(newNodes);
  });

  const comments = text.match(/# +[a-z]\w*:( .*)?$/gm) ?? [];

  test.each(comments.filter((comment) => !comment.includes("yours")))(
    "is valid without the comment mark of '%s'",
    (example) => {
      expect(parseSettings(text.replace(example, example.slice(2)))).not.toEqual(newSettings);
    },
  );

  test("has no secrets", () => {
    expect(Object.keys(file)).toEqual(["config"]);
    expect(Object.keys(sections)).not.toEqual(
      expect.arrayContaining([expect.stringMatching(/token|key|certificate$/i)]),
    );
  });
});
