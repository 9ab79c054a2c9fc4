import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { Pebble } from "../../grounds/daemons/acme/pebble";

/** The TXT record of a DNS-01 challenge. */
export interface Challenge {
  readonly name: string;
  readonly value: string;
}

export interface Solver {
  readonly present: (challenge: Challenge) => Promise<unknown>;
  readonly cleanUp: (challenge: Challenge) => Promise<unknown>;
}

/** Exactly one field is set. */
interface Outcome {
  readonly chain?: string;
  /** Why the authority rejected a challenge. */
  readonly refused?: string;
  readonly late?: string;
  /** Standard error of a client that failed otherwise. */
  readonly error?: string;
}

/** One line of the ACME client, see `tools/go/pebble/order`. */
type ClientLine = Outcome & { readonly present?: Challenge; readonly cleanUp?: Challenge };

type Server = Pick<Pebble, "url" | "trustFile">;

async function orderOnce(
  server: Server,
  names: readonly string[],
  solver: Solver,
): Promise<Outcome> {
  const args = [`-directory=${server.url}`, `-trust=${server.trustFile}`, ...names];
  const child = spawn(programOf("acme-order"), args);
  const error = text(child.stderr);
  for await (const line of createInterface(child.stdout)) {
    const { present, cleanUp, ...outcome } = JSON.parse(line) as ClientLine;
    if (present) await solver.present(present);
    else if (cleanUp) await solver.cleanUp(cleanUp);
    else return outcome;
    child.stdin.write("\n");
  }
  return { error: await error };
}

/** Orders a certificate by DNS-01. */
export async function order(
  server: Server,
  names: readonly string[],
  solver: Solver,
): Promise<Outcome> {
  let outcome = await orderOnce(server, names, solver);
  // Pebble waits only two seconds for a DNS response. cert-manager repeats the order, too.
  for (let attempt = 1; outcome.late !== undefined && attempt < 5; attempt++) {
    outcome = await orderOnce(server, names, solver);
  }
  return outcome;
}
