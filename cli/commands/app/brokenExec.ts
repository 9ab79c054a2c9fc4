/** What Go's network library and kubectl's streams print when the way to the pod breaks. */
const symptoms =
  /reading from error stream|connection (reset|refused)|was refused|lost connection|connection lost|unable to connect|broken pipe|i\/o timeout|timed out|handshake timeout|no route to host|network is unreachable|closed network connection|websocket: close|\bEOF\b/i;

/** Whether `kubectl exec` has failed by its connection, and not by its command or a refusal. */
export const isBrokenExec = (stderr: string): boolean =>
  !stderr.includes("command terminated with exit code") && symptoms.test(stderr);
