import { known, collectUnknowns, unchecked } from "../../policies/engine/unknown";

const unknownAt = (path: string) => (): void => {
  throw unchecked([`${path} can't be known`]);
};

describe("collectUnknowns", () => {
  it("runs every check and names each unknown value once, at the end", () => {
    const ran: string[] = [];
    const checks = [unknownAt("a"), () => void ran.push("b"), unknownAt("c"), unknownAt("a")];

    expect(() => {
      collectUnknowns(checks);
    }).toThrow("a can't be known; c can't be known");
    expect(ran).toEqual(["b"]);
  });

  it("reports nothing when everything is known", () => {
    expect(() => {
      collectUnknowns([() => undefined]);
    }).not.toThrow();
  });

  it("throws every other error at once", () => {
    const fault = new TypeError("not a function");
    const ran: string[] = [];

    expect(() => {
      collectUnknowns([
        unknownAt("a"),
        () => {
          throw fault;
        },
        () => void ran.push("later"),
      ]);
    }).toThrow(fault);
    expect(ran).toEqual([]);
  });
});

describe("a value that may be unknown", () => {
  it("is returned in a wrapper object, or as undefined while it is unknown", () => {
    expect(known(() => 7)).toEqual({ value: 7 });
    expect(known(() => undefined)).toEqual({ value: undefined });
    expect(known(unknownAt("a"))).toBeUndefined();
  });

  it("throws every other error", () => {
    const fault = new TypeError("not a function");

    expect(() =>
      known(() => {
        throw fault;
      }),
    ).toThrow(fault);
  });
});
