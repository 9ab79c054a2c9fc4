import { safeLogLine, secretForms } from "../../cli/health/pods/podText";

it.each([
  ["user: a\npassword: Sup3rVal", 'cannot unmarshal "Sup3rVal"', 'cannot unmarshal "[secret]"'],
  ["postgres://a:Sup3rVal@db/a", "rejected Sup3rVal", "rejected [secret]"],
  ["", "KeyError: DATABASE_URL", "KeyError: DATABASE_URL"],
])("with the Secret %j, prints %j as %j", (value, line, printed) => {
  const forms = secretForms([{ data: { file: Buffer.from(value).toString("base64") } }]);
  expect(safeLogLine(line, forms)).toBe(printed);
});
