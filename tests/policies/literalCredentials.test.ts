import { holdsCredential } from "../../policies/read/literalCredentials";

it.each([
  ['call("POST", url, {"password": password})', false],
  ['first_password = os.environ["PASSWORD"]', false],
  ['password = os.getenv("PASSWORD", "")', false],
  ['password = os.getenv("PASSWORD", "hunter2")', true],
  ['token = os.environ.get("TOKEN", default="hunter2")', true],
  ['password = "hunter2"', true],
  ["password = b'hunter2'", true],
  ['password: str = "hunter2"', true],
  ["password = 1234", true],
  ['connect("host=db password=hunter2 port=1")', true],
  ['settings = """\npassword: hunter2\n"""', true],
])("tells a name from a literal in Python: %s", (text, isLiteral) => {
  expect(holdsCredential("script.py", text)).toBe(isLiteral);
});
