import { mayPass, NotYet, WaitTimeoutError } from "../../cli/base/wait";
import { ApiError, UnreachableError } from "../../components/shared/kubernetes/connection";
import { fakeContext, fakeMachine } from "../support/runHybrid";

const options = { what: "the pod", seconds: 100, fix: "hybrid status" };

/** A look that gives these results in turn, and then repeats the last one. */
const looks =
  (...results: unknown[]) =>
  (): Promise<unknown> => {
    const result = results.length > 1 ? results.shift() : results[0];
    return result instanceof Error ? Promise.reject(result) : Promise.resolve(result);
  };

it("takes a failed connection and an error of the server as not yet", async () => {
  const look = looks(new UnreachableError("a", "reset"), new ApiError(503, "", "busy"), "done");
  await expect(fakeContext().wait.until(look, options)).resolves.toBe("done");
});

it.each([401, 403])("ends at the status %d", async (status) => {
  const look = looks(new ApiError(status, "", "refused"), "done");
  await expect(fakeContext().wait.until(look, options)).rejects.toThrow("refused");
});

// The errors of kubectl 1.36.
it.each([
  ["error: You must be logged in to the server (Unauthorized)", false],
  [
    "error: You must be logged in to the server (the server has asked for the client to provide credentials)",
    false,
  ],
  [
    'error: unable to upgrade connection: pods "a" is forbidden: User "b" cannot create resource "pods/exec"',
    false,
  ],
  [
    'Error from server (Forbidden): pods "a" is forbidden: User "b" cannot get resource "pods"',
    false,
  ],
  ["error: read tcp 127.0.0.1:51380->127.0.0.1:6443: read: connection reset by peer", true],
])("'%s' may pass: %s", (text, expected) => {
  expect(mayPass(new Error(text))).toBe(expected);
});

it("shows progress, and ends with the last reason and the fix", async () => {
  const machine = fakeMachine();
  const waiting = fakeContext({}, machine).wait.until(looks(new NotYet("pending")), options);
  await expect(waiting).rejects.toThrow(
    new WaitTimeoutError("waited 100 s for the pod: pending. Fix: hybrid status"),
  );
  expect(machine.printed.stdout).toContain("waiting for the pod, 90 s: pending");
});

it("ends at Ctrl-C, unless it is a clean-up", async () => {
  const { wait } = fakeContext({ interruption: AbortSignal.abort() });
  await expect(wait.until(looks(new NotYet(), 1), options)).rejects.toThrow("aborted");
  await expect(wait.until(looks(new NotYet(), 1), { ...options, signal: null })).resolves.toBe(1);
});
