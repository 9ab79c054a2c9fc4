import { execFileSync } from "node:child_process";
import { shellWord } from "../../../base/shell";

it.each([
  "plan.json",
  "my plan.json",
  "/home/zoë/größe",
  "it's",
  ':s3,region="eu":b/c',
  "$HOME",
  "~",
  "",
])("the shell reads the quoted word of %j as the same text", (text) => {
  expect(execFileSync("sh", ["-c", `printf %s ${shellWord(text)}`], { encoding: "utf8" })).toBe(
    text,
  );
});

it("leaves simple words without quotes", () => {
  expect(shellWord("/srv/state/a-1.json")).toBe("/srv/state/a-1.json");
  expect(shellWord("ops+acme@example.com")).toBe("ops+acme@example.com");
});
