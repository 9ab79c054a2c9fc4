import fc from "../../support/properties";
import { mtuChain } from "../../../config/model/network/mtuChain";

const underlay = fc.integer({ min: 1_360, max: 9_000 });
const underlaysOfNodes = fc
  .tuple(underlay, fc.array(underlay))
  .map(([first, rest]) => [first, ...rest] as const);

describe("mtuChain", () => {
  it.each([
    { case: "two uplinks with 1500", underlays: [1500, 1500], chain: [1500, 1420, 1420, 1370] },
    { case: "PPPoE at home", underlays: [1500, 1492], chain: [1492, 1412, 1412, 1362] },
    {
      case: "a private network at Hetzner",
      underlays: [1450, 1500],
      chain: [1450, 1370, 1370, 1320],
    },
    { case: "the smallest underlay", underlays: [1360], chain: [1360, 1280, 1280, 1230] },
    {
      case: "jumbo frames on one side only",
      underlays: [9000, 1500],
      chain: [1500, 1420, 1420, 1370],
    },
    { case: "jumbo frames everywhere", underlays: [9000, 9000], chain: [9000, 8920, 8920, 8870] },
  ] satisfies { case: string; underlays: [number, ...number[]]; chain: number[] }[])(
    "returns $chain for $case",
    ({ underlays, chain }) => {
      expect(Object.values(mtuChain(underlays))).toEqual(chain);
    },
  );

  it("leaves room for the headers of each layer in every underlay", async () => {
    await fc.assert(
      fc.property(underlaysOfNodes, (underlays) => {
        const { kubeSpanMtuBytes, ciliumMtuBytes, podRouteMtuBytes } = mtuChain(underlays);
        expect(podRouteMtuBytes + 50).toBe(kubeSpanMtuBytes);
        expect(ciliumMtuBytes).toBe(kubeSpanMtuBytes);
        expect(underlays.every((bytes) => kubeSpanMtuBytes + 80 <= bytes)).toBe(true);
        expect(underlays).toContain(kubeSpanMtuBytes + 80);
        expect(kubeSpanMtuBytes).toBeGreaterThanOrEqual(1_280);
      }),
    );
  });

  it("does not depend on the order of the underlays", async () => {
    await fc.assert(
      fc.property(underlaysOfNodes, (underlays) => {
        expect(mtuChain(underlays.toReversed() as [number, ...number[]])).toEqual(
          mtuChain(underlays),
        );
      }),
    );
  });

  it("rejects an underlay below 1360", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 1_359 }), (bytes) => {
        expect(() => mtuChain([1_500, bytes])).toThrow(
          new RangeError(`underlay MTU: expected 1360 to 9000, got ${bytes}`),
        );
      }),
    );
  });

  it("rejects an underlay above 9000", () => {
    expect(() => mtuChain([1_500, 9_001])).toThrow("underlay MTU: expected 1360 to 9000, got 9001");
  });
});
