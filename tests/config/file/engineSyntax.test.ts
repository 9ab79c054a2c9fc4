import { parseStackFile } from "../../../platform/stackFile/stackText";
import { acceptedFile, refusedForms, withLine } from "./engineForms";

describe("a stack file that the engine cannot read", () => {
  it.each(refusedForms)("is rejected with its line: %s", (_name, text, message) => {
    expect(() => parseStackFile(text)).toThrow(message);
    expect(() => parseStackFile(text.replaceAll("\n", "\r\n"))).toThrow(message);
  });

  it("is rejected with all its lines at once", () => {
    expect(() => parseStackFile(withLine("a: [?b]\n      c: .inf"))).toThrow(/^line 4.*\nline 5/);
  });

  it("is rejected if the engine would keep a colon in a key", () => {
    expect(() => parseStackFile(withLine("a: {b:, c: d}"))).toThrow(/^line 4: .*without a space/);
  });

  it("is rejected with path, value and fix if the engine would read a text as a key", () => {
    expect(() => parseStackFile(withLine("a: [?b]"))).toThrow(
      /^line 4: hybrid:helmValues\.cilium\.a\[0\]: .*unquoted \? .*got "\?b"\. Fix: put the text in quotes$/,
    );
  });

  it.each([
    "config: {hybrid:hcloudToken: ?hunter2}\n",
    "config:\n  hybrid:apps: [{secrets: {A: ?hunter2}}]\n",
  ])("is rejected without printing a secret: %j", (text) => {
    expect(() => parseStackFile(text)).toThrow(/^(?!.*hunter).*unquoted \?/);
  });
});

it("accepts similar forms that the engine reads, with both kinds of line ends", () => {
  const { config } = parseStackFile(acceptedFile);
  expect(config).toMatchObject({ "hybrid:helmValues": { cilium: { k0: "http://x/?a=b" } } });
  expect(parseStackFile(acceptedFile.replaceAll("\n", "\r\n")).config).toEqual(config);
});
