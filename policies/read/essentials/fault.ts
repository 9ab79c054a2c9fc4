/** A value without which the cluster cannot work. It never quotes the value, which can be secret. */
export interface Fault {
  /** Its path in the values of a chart, or in the machine config. */
  readonly path: string;
  /** A value that the fix removes together with it. */
  readonly companion?: string;
  readonly expected: string;
  /** What stops working. */
  readonly effect: string;
}

/** Returns the fault, or nothing. Each runs on its own, so an unknown value hides no other. */
export type Probe = () => Fault | false;

export const faultIf =
  (isFault: () => boolean, path: string, expected: string, effect: string): Probe =>
  () =>
    isFault() && { path, expected, effect };

export const noNetwork = "no pod would have a network";
export const noNames = "no pod could resolve a name";
export const noGateway = "the Gateway would serve no host name";
