import { formatValue } from "../../../config/problems/problem";

describe("a value in a message", () => {
  it.each([
    ["https://me:p@ss@example.org/x", "https://<credentials>@example.org/x"],
    ["https://token@example.org/x", "https://<credentials>@example.org/x"],
    ["postgres://me:pass@db/x", "postgres://<credentials>@db/x"],
    ["ssh://git@example.org/x", "ssh://git@example.org/x"],
    ["https://example.org/@me", "https://example.org/@me"],
  ])("prints %s as %s", (url, printed) => {
    expect(formatValue({ url })).toBe(`{"url":"${printed}"}`);
  });
});
