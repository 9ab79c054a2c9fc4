import type * as pulumi from "@pulumi/pulumi";
import { awaitImageBuild } from "../../components/talosNode/machines/imageBuild";
import { record } from "../support/record";

const timeoutError =
  "error fetching metadata from download url: received an HTTP 500 response - Reason: invalid server response: '500 read timeout'";

describe("the download of a disk image", () => {
  const printed: string[] = [];
  let hook: pulumi.ErrorHook;

  beforeAll(async () => {
    jest.spyOn(console, "error").mockImplementation((line: string) => void printed.push(line));
    await record(() => {
      hook = awaitImageBuild("hybrid-image-gpu");
    });
  });
  beforeEach(() => {
    printed.length = 0;
  });
  afterAll(() => jest.restoreAllMocks());

  const isRetried = (...errors: readonly string[]) =>
    hook.callback({ errors } as unknown as pulumi.ErrorHookArgs);

  it("is retried while the Image Factory builds the image", () => {
    expect(isRetried(timeoutError)).toBe(true);
    expect(isRetried(timeoutError, timeoutError)).toBe(true);
    expect(printed[0]).toBe("hybrid-image-gpu: waiting for the Image Factory to build this image.");
  });

  it("fails with a fix after eight attempts", () => {
    expect(isRetried(...Array.from({ length: 8 }, () => timeoutError))).toBe(false);
    expect(printed).toEqual([expect.stringContaining("Fix: run 'hybrid up' again later")]);
  });

  it("is not retried after other errors", () => {
    expect(isRetried("invalid server response: '404 Not Found'", timeoutError)).toBe(false);
    expect(printed).toEqual([]);
  });
});
