import { objectPath, readObjectPath, unverifiedPath } from "../../../cli/backups/state/objectName";
import fc from "../../support/properties";

const names = fc.record({
  project: fc.stringMatching(/^[a-z][\w.-]{0,20}$/),
  stack: fc.stringMatching(/^[a-z][\w.-]{0,20}$/),
  time: fc.date({ min: new Date("2000-01-01"), max: new Date("2100-01-01"), noInvalidDate: true }),
  checksum: fc.stringMatching(/^[0-9a-f]{64}$/),
});

describe("the name of a backup", () => {
  it("can be parsed", async () => {
    await fc.assert(
      fc.property(names, (name) => {
        expect(readObjectPath(objectPath(name))).toEqual({ ...name, isVerified: true });
        expect(readObjectPath(unverifiedPath(name))).toEqual({ ...name, isVerified: false });
      }),
    );
  });

  it("sorts by time", async () => {
    await fc.assert(
      fc.property(names, fc.integer({ min: 1, max: 1e10 }), (name, milliseconds) => {
        const newer = { ...name, time: new Date(name.time.getTime() + milliseconds) };
        fc.pre(newer.time.getFullYear() < 2100);
        expect(objectPath(name) < objectPath(newer)).toBe(true);
      }),
    );
  });

  it.each(["prod.json", "a/b/c.age", "a/b/20261301T000000.000Z-" + "0".repeat(64) + ".age", ""])(
    "is not %j",
    (path) => {
      expect(readObjectPath(path)).toBeUndefined();
    },
  );
});
