import {
  changesFix,
  editFix,
  placeholder,
  removalFix,
  secretFix,
  settingFix,
  textFix,
} from "../../../../config/problems/fix";
import { printedFix } from "../../../../config/problems/printedFix";
import type { Problem } from "../../../../config/problems/problem";
import { parseStackFile } from "../../../../platform/stackFile/stackText";

/** A file without a stack, so that changes are printed as edits. */
const file = parseStackFile("config:\n  hybrid:network:\n    mtu: 1\n");
const at = "in line 3 of Pulumi.mine.yaml";
const set = "pulumi config set --stack mine";

function printed(fix: Pick<Problem, "fix" | "remedy">): readonly string[] {
  const problem = { path: "network.mtu", message: "is wrong", ...fix };
  return [printedFix(problem, "mine"), printedFix(problem, "mine", file)];
}

const forms = [
  [
    settingFix("network.mtu", 2),
    `${set} --path hybrid:network.mtu 2`,
    `${at}, set hybrid:network.mtu to 2`,
  ],
  [
    settingFix("network.mtu", placeholder("a number")),
    `${set} --path hybrid:network.mtu '<a number>'`,
    `${at}, set hybrid:network.mtu to <a number>`,
  ],
  [
    removalFix("network.mtu"),
    "pulumi config rm --stack mine --path hybrid:network.mtu",
    `${at}, remove hybrid:network.mtu`,
  ],
  [
    changesFix([{ path: "network.mtu", value: 2 }], "wait"),
    `wait, or run ${set} --path hybrid:network.mtu 2`,
    `wait, or ${at}, set hybrid:network.mtu to 2`,
  ],
  [editFix("lower it"), "in Pulumi.mine.yaml, lower it", `${at}, lower it`],
  [
    secretFix("apps:key", { from: "a.pem" }),
    "hybrid secret set apps:key --from-file a.pem --stack mine",
    "hybrid secret set apps:key --from-file a.pem --stack mine",
  ],
  [textFix("wait"), "wait", "wait"],
] as const;

it.each(forms)("prints %j for a stack, and for its file", (fix, ...expected) => {
  expect(printed(fix)).toEqual(expected);
});

it.each(["<b>", "pulumi config rm --path hybrid:nodes"])("keeps the value %j as text", (value) => {
  expect(printed(settingFix("network.mtu", value))).toEqual([
    `${set} --path hybrid:network.mtu '${value}'`,
    `${at}, set hybrid:network.mtu to "${value}"`,
  ]);
});
