import {
  interpolate,
  parseVariables,
  unsetIn,
  withoutUnset,
} from "../../../cli/commands/import/variables";

const variables = new Map([
  ["SET", "a"],
  ["EMPTY", ""],
]);

it.each([
  ["$SET/${SET}", "a/a"],
  ["${EMPTY:-b}${EMPTY-c}${NONE-d}", "bd"],
  ["${SET:+b}${EMPTY:+c}${EMPTY+d}", "bd"],
  ["${NONE:-${EMPTY:-${SET}}}!", "a!"],
  ["$$SET costs 5$ $1", "$SET costs 5$ $1"],
])("interpolates %s", (text, expected) => {
  expect(interpolate(text, variables)).toBe(expected);
});

it("remembers which variables had no value", () => {
  const text = interpolate("x${ONE}${TWO:?required}${EMPTY}", variables);
  expect([withoutUnset(text), unsetIn(text)]).toEqual(["x", ["ONE", "TWO"]]);
});

it.each([
  ["A=b # comment", "b"],
  ["A=b# text", "b# text"],
  ["A=#fff", "#fff"],
  ["A= # comment", ""],
  ["  export A = b  ", "b"],
  ['A="b # c\\n\\"$SET\\" \\$SET" # comment', 'b # c\n"a" $SET'],
  ["A='$SET \\t it\\'s'", "$SET \\t it's"],
  ['A="one\ntwo"', "one\ntwo"],
  ["# A=c\n\nB=x\nA=${B}y", "xy"],
  ["A # a=b", undefined],
])("reads the line %j of .env", (line, expected) => {
  expect(parseVariables(line, variables).get("A")).toBe(expected);
});

it.each([
  ['A=1\nB="hunter2', "line 2: expected NAME=value"],
  ["A=${hunter2", "line 1: ${ is not closed"],
  [
    `A=${"x".repeat(999)}\n${"A=$A$A$A$A$A$A$A$A\n".repeat(20)}`,
    "line 4: expected a value of at most",
  ],
])("refuses an invalid .env without its value (%#)", (text, message) => {
  expect(() => parseVariables(text)).toThrow(message);
  expect(() => parseVariables(text)).not.toThrow("hunter2");
});
