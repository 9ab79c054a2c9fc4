import { type Archive, readArchive, writeArchive } from "../../../cli/backups/state/archive";
import fc from "../../support/properties";

const archive: Archive = {
  project: "hybrid",
  stack: "prod",
  time: new Date("2026-11-21T22:45:01.123Z"),
  pulumiVersion: "3.259.0",
  state: '{"version":3,"deployment":{"n":1.0}}\n',
  files: { "Pulumi.yaml": "name: hybrid\n", "Pulumi.prod.yaml": "encryptionsalt: v1:…\n" },
};

describe("an archive", () => {
  it("preserves all texts", async () => {
    const texts = fc.string({ unit: "grapheme" });
    await fc.assert(
      fc.property(texts, fc.dictionary(texts, texts), (state, files) => {
        const read = readArchive(writeArchive({ ...archive, state, files }));
        expect(read).toEqual({ ...archive, state, files });
      }),
    );
  });

  it("does not depend on the order of its files", () => {
    const files = Object.fromEntries(Object.entries(archive.files).reverse());
    expect(writeArchive({ ...archive, files })).toBe(writeArchive(archive));
  });

  it.each([
    { what: "state", from: '\\"n\\":1.0', to: '\\"n\\":2.0' },
    { what: "Pulumi.yaml", from: "name: hybrid", to: "name: hybrix" },
  ])("with a changed $what is rejected as corrupted", ({ what, from, to }) => {
    const text = writeArchive(archive);
    expect(text).toContain(from);
    expect(() => readArchive(text.replace(from, to))).toThrow(
      `is corrupted: the checksum of ${what} differs`,
    );
  });

  it.each(["", "[]", "{}", writeArchive(archive).replace("hybrid-state-1", "hybrid-state-3")])(
    "with an unknown format is rejected",
    (text) => {
      expect(() => readArchive(text)).toThrow("has an unknown format");
    },
  );
});
