import * as pulumi from "@pulumi/pulumi";
import { touchedByValues } from "../../components/shared/overrides/compare";
import { noteDecrypted } from "../../config/problems/decrypted";

const effects = (ours: object, override: object): readonly string[] =>
  touchedByValues({ ...ours }, { ...override }).flatMap(({ path, effect }) =>
    effect === undefined ? [] : `${path.join(".")} ${effect}`,
  );

const ours = { port: 7445, bpf: { masquerade: false }, list: ["A", "B", "C"], cpu: null };

it.each([
  [{ bpf: { masquerade: true } }, ["bpf.masquerade replaces false"]],
  [{ bpf: null }, ['bpf removes {"masquerade":false}']],
  [{ bpf: "theirs" }, ['bpf replaces {"masquerade":false}']],
  [{ list: ["C", "theirs"] }, ['list loses "A", "B"']],
  [{ list: null, port: 6443 }, ['list removes ["A","B","C"]', "port replaces 7445"]],
  [{ list: ["C", "B", "A", "D"], port: "7445", cpu: 1, bpf: { other: 1 }, more: {} }, []],
  [{ constructor: 1, bpf: {} }, []],
])("the values %j have the effects %j", (override, expected) => {
  expect(effects(ours, override)).toEqual(expected);
});

it("prints neither an Output nor an encrypted setting of the program", () => {
  noteDecrypted("dns.provider.server", "quiet.example.org");
  const own = { token: pulumi.secret("quiet"), args: ["--host=quiet.example.org"] };

  expect(effects(own, { token: "theirs", args: [] })).toEqual([
    'token replaces "[computed]"',
    'args loses "--host=[secret]"',
  ]);
});
