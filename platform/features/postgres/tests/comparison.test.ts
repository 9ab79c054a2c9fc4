import type { JsonObject } from "../../../../base/json";
import { recoveredInstance, segmentFile } from "../../../../tests/support/barmanArchive";
import { Archive } from "../archive";
import { compareEnd } from "../liveEnd";
import { differenceFrom } from "../reached";

/* `make drill NAME=restore-package` asks a real PostgreSQL. */

describe("a recovered cluster", () => {
  const toEnd = { targetTLI: "2", targetLSN: "0/4000A0" };
  const toTime = { targetTLI: "2", targetTime: "2026-11-21T05:30:00.000Z" };
  const [atEnd, later] = ["after LSN 0/4000A0", "before 2026-11-21 06:00:00.000123+00"];

  it.each<[JsonObject, string, string, number | undefined, string | undefined]>([
    [toEnd, "0/300000", atEnd, 2, undefined],
    [toEnd, "0/300000", atEnd, 1, "expected the timeline 2, got 1"],
    [toEnd, "0/300000", atEnd, undefined, "expected the timeline 2, got an unknown one"],
    [{ ...toEnd, targetTLI: "1" }, "0/300000", atEnd, 2, "expected the timeline 1, got 2"],
    [
      toEnd,
      "0/300000",
      "after LSN 0/4000C8",
      2,
      "expected the end 0/4000A0, got 'after LSN 0/4000C8'",
    ],
    [toTime, "0/300000", later, 2, undefined],
    [toTime, "0/9000000", later, 1, undefined],
    [
      toTime,
      "0/300000",
      "no recovery target specified",
      2,
      `expected the end ${toTime.targetTime}, got 'no recovery target specified'`,
    ],
  ])(
    "for %j, with a fork at %s, that stops '%s' on the timeline %s",
    async (target, fork, reason, replayed, difference) => {
      const answer = recoveredInstance(`1\t${fork}\tearlier\n\n2\t0/2000000\t${reason}`, replayed);
      const sql = (_: string, all: readonly string[]) =>
        Promise.resolve(answer(all.join())?.split("\n") ?? []);
      expect(await differenceFrom({ sql }, "db", target)).toBe(difference);
    },
  );
});

describe("an archive that ends with the segment 4", () => {
  function compare(position: string | Error, waiting = "0"): Promise<string | undefined> {
    const listed = Object.keys(segmentFile(4)).map((path) => ({
      path,
      time: new Date(),
      sizeBytes: 1,
    }));
    const open = () =>
      Archive.open(
        { files: () => Promise.resolve(listed), call: jest.fn() },
        { call: jest.fn() },
        "db",
      );
    const sql = (_: string, [query = ""]: readonly string[]) =>
      typeof position === "string"
        ? Promise.resolve([query.includes("count") ? waiting : position])
        : Promise.reject(position);
    return compareEnd({ sql, waitFor: (_, isDone) => isDone() }, "db", open, "");
  }

  it.each(["0/5000000", "0/5FFFFF8"])(
    "is complete while the instance writes at %s",
    async (lsn) => {
      expect(await compare(`${lsn}|00000001`)).toBeUndefined();
    },
  );

  it.each(["0/6000000|00000001", "0/5000000|00000002"])("lacks its end at %s", async (position) => {
    await expect(compare(position)).rejects.toThrow("lacks its end");
  });

  it("fails while a segment waits for its upload", async () => {
    await expect(compare("0/6000000|00000001", "1")).rejects.toThrow("does not reach the bucket");
  });

  it("is not compared while the instance is down", async () => {
    expect(await compare(new Error("no pod"))).toBe("no pod");
  });
});
