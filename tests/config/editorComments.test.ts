import { root } from "../../base/root";
import { features } from "../../platform/features";
import { stackSchemaOf } from "../../platform/settings/schema";
import { editorView, unexplained } from "../support/editorComments";

const view = editorView(root);
const { comments, hovers } = view;

it("has a description for each key of the settings, the secrets, a node and an application", () => {
  expect(comments.length).toBeGreaterThan(800);
  expect(unexplained(view)).toEqual([]);
});

it("has each section of the stack file, except that of the policy pack", () => {
  const sections = Object.keys(stackSchemaOf(features).sections.shape);
  const typed = new Set(comments.map(([path]) => path));
  expect(sections.filter((section) => !typed.has(`settings.${section}`))).toEqual(["policy"]);
});

it("compiles a program with an application, a feature and a home node without vmId", () => {
  expect(view.errors).toEqual([]);
});

it("shows description and default above a key of a program", () => {
  expect(hovers).toMatchObject({
    timeoutSeconds: "Time after which the run fails. @default 600",
    systemDiskGiB: "System disk of a VM. @default 64",
    cpuCores: "CPU request. Default: 0.05.",
    hcloudToken: expect.stringContaining("Default: `hybrid:hcloudToken`") as string,
  });
});
